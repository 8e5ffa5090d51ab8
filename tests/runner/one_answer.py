# SPDX-License-Identifier: GPL-2.0-or-later
"""one_answer: finds code in the command that answers a question which has its own module (command/README.md)."""
from __future__ import annotations

import re
from pathlib import Path
from typing import Iterator, NamedTuple

COMMAND = "command/relevo"


class Rule(NamedTuple):
    pattern: str
    owners: tuple[str, ...]  # the beginnings of the paths below COMMAND that may match
    advice: str


RULES = (
    Rule(r'\bxml_(?:child|next|each|named) ?\([^;"]*"source"\)', ("guest/vm_definition.c",),
         "read a definition through guest/vm_definition.h"),
    Rule(r"\bxl_definition_guess\(", ("guest/vm_definition.c", "guest/xl_definition.c"),
         "read an xl file with vm_definition_read()"),
    Rule(r"\bopener_find\w*\(|\brelevo_name_opener\b", ("storage/disk_openers.c",),
         "ask storage/disk_openers.h, which knows QEMU's locks and the other hosts"),
    Rule(r"\bstruct (?:doctor|guest_xml|xen)_disk\b", (), "describe a disk by a reference of guest/vm_definition.h"),
    Rule(r'"dump-xml"', ("guest/drbd/",), "read DRBD's configuration through guest/drbd/drbd_config.h"),
    Rule(r'cib_parameter\([^;"]*"(?:mirrors|volume_group)"', ("cluster/", "guest/", "storage/"),
         "use replica_list_mirrors() or guest_resource_group()"),
    Rule(r"\bvolume_hold_(?:begin|activate)\(", ("storage/vm_hold.c", "remote/"), "hold disks through storage/vm_hold.h"),
    Rule(r'"the cluster has no quorum"|cib_meta\([^;"]*"(?:is-managed|maintenance)"', ("cluster/",), "ask cluster/fitness.h"),
    Rule(r'"drbd-fence-by-handler', (), "find DRBD's fencing constraint through cluster/replica_state.h"),
    Rule(r'"[^"\n]*\b(?:lvremove -|drbdadm (?:create-md --force|invalidate)|--discard-my-data|blkdiscard )'
         r'|"relevo_(?:replica_(?:discard|overwrite)|drbd_(?:switch_disk|outdate_peer)) ',
         ("storage/",), "a step that destroys data needs a proof of the storage layer"),
    Rule(r"(?:->remove_disk|\bdrbd_removal_plan|\bstorage_(?:lvm|directory)_plan_removal)\(", ("storage/",),
         "use storage_prove_removal()"),
    Rule(r"\bGUEST_(?:ON_MIRROR|ON_VOLUME|IN_FILE|ELSEWHERE)\b", ("storage/", "guest/"),
         "ask storage/storage.h instead of testing the kind of a disk"),
    Rule(r'"cibadmin(?: |", ")--(?:modify|create|patch|replace)',
         ("cluster/cib_draft.c", "remote/cib_steps.c", "remote/cib_edits.c", "verbs/doctor/"),  # doctor only prints them
         "change the CIB through cluster/cib_draft.h"),
    Rule(r'"relevo_(?:cib_delete|set_default)\b'
         # Advice is no argument of these functions. A macro could be one.
         r'|(?:\b(?:shell_command|shell_add|plan_add_step)\([^;"]*|#define \w+[\s\\]*)"(?:relevo_if_present )?'
         r'(?:crm_resource [^;]*?--(?:set|delete)-parameter|crm_attribute [^;]*?--(?:update|delete))\b',
         ("remote/cib_edits.c", "verbs/doctor/"), "build the step with remote/cib_edits.h, so that the plan simulates it"),
    Rule(r"\bwaives?_quorum\b|\bplan_waive_quorum\(", ("remote/plan", "verbs/join/", "verbs/leave/"),
         "only a change of the votes may write without quorum"),
    Rule(r"\b(?:drain_next_constraint|relocation_marker_read)\(", ("cluster/activities/",),
         "read what is in progress through cluster/activities/activity.h"),
    Rule(r"\bcluster_call_for\(|\bpacemaker_own_name\(", ("cluster/",), "read the cluster through cluster/session.h"),
    Rule(r"\{ SIGHUP, SIGINT, SIGQUIT", ("cli/guardian.c",), "clean up after the command's death with cli/guardian.h"),
)


def complaints(root: Path) -> Iterator[str]:
    for path in sorted((root / COMMAND).rglob("*.c")):
        name, text = str(path.relative_to(root / COMMAND)), path.read_text()
        for rule in RULES:
            for found in () if name.startswith(rule.owners) else re.finditer(rule.pattern, text):
                line = text.count("\n", 0, found.start()) + 1
                yield f"{COMMAND}/{name}:{line}: {rule.advice}"
