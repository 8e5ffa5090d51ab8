# SPDX-License-Identifier: GPL-2.0-or-later
"""disk_model: what each VM's disks must contain. It knows only the commands, their exit codes and the acknowledged
writes. After a command that has failed or was interrupted, both the earlier and the promised contents are allowed,
until the VM is seen with one of them."""
from __future__ import annotations

import copy
import re
from dataclasses import dataclass, field

DAMAGED_BLOCK = 0  # only the fault `damage` writes there
DONE, REFUSED = 0, 2

# For each disk, such as vda, the values that each block may have. A block that is not listed is zero.
Contents = dict[str, dict[int, set[int]]]


@dataclass
class Vm:
    contents: list[Contents] = field(default_factory=list)  # one of these
    snapshots: list[Contents] = field(default_factory=list)
    must_exist: bool = False
    unchecked: set[str] = field(default_factory=set)  # disks that the administrator has given up
    may_lose_writes: bool = False  # the administrator has accepted that
    damage: set[int] = field(default_factory=set)  # values that a damaged replica has in DAMAGED_BLOCK


def wrong_blocks(expected: dict[int, set[int]], found: list[int], damage: set[int]) -> list[str]:
    return [f"block {block} is {value}, not {sorted(expected.get(block, {0}))}" for block, value in enumerate(found)
            if value not in expected.get(block, {0}) and not (block == DAMAGED_BLOCK and value in damage)]


class Model:
    def __init__(self) -> None:
        self.vms: dict[str, Vm] = {}
        self.backups: dict[str, tuple[str, list[Contents]]] = {}  # by directory

    def vm(self, name: str) -> Vm:
        return self.vms.setdefault(name, Vm())

    def differences(self, name: str, contents: Contents, disks: dict[str, list[int]]) -> list[str]:
        vm, found = self.vm(name), []
        for target in contents.keys() - vm.unchecked:
            if target not in disks:
                found.append(f"{target} is missing")
            elif wrong := wrong_blocks(contents[target], disks[target], vm.damage):
                found.append(f"{target} has {len(wrong)} wrong blocks: {', '.join(wrong[:3])}")
        return found

    def see(self, name: str, disks: dict[str, list[int]]) -> str:
        """What is wrong with the disks of a running VM. If nothing is, they are what it must keep from now on."""
        vm = self.vm(name)
        differences = [self.differences(name, contents, disks) for contents in vm.contents]
        if all(differences) and not vm.may_lose_writes:
            return "; ".join(differences[0]) if differences else "it should not exist"
        earlier = vm.contents[differences.index([])] if [] in differences else {}
        present = {target: {block: {value} for block, value in enumerate(blocks) if value}
                   for target, blocks in disks.items()}
        if vm.damage:
            present["vda"][DAMAGED_BLOCK] = earlier.get("vda", {}).get(DAMAGED_BLOCK, {0})
        vm.contents, vm.may_lose_writes = [present], False
        return ""

    def see_replica(self, name: str, blocks: list[int]) -> str:
        vm = self.vm(name)
        wrong = [wrong_blocks(contents["vda"], blocks, vm.damage) for contents in vm.contents]
        return ", ".join(wrong[0][:3]) if wrong and all(wrong) and not vm.may_lose_writes else ""

    def write(self, name: str, target: str, block: int, value: int, is_acknowledged: bool) -> None:
        for contents in self.vm(name).contents:
            blocks = contents.setdefault(target, {})
            blocks[block] = {value} if is_acknowledged else {value, *blocks.get(block, {0})}

    def _replace(self, name: str, sources: list[Contents], code: int) -> None:
        """A disk that was added later keeps its data, but the restored definition may lack it."""
        vm = self.vm(name)
        if sources:
            vm.unchecked |= {target for contents in vm.contents for target in contents} - sources[0].keys()
        vm.contents = copy.deepcopy(sources) + ([] if code == DONE else vm.contents)
        vm.must_exist |= code == DONE

    def _back_up(self, name: str, directory: str) -> None:
        vm = self.vm(name)
        copies = [{target: copy.deepcopy(blocks) for target, blocks in contents.items() if target not in vm.unchecked}
                  for contents in vm.contents]
        for contents in copies:
            contents["vda"][DAMAGED_BLOCK] = contents["vda"].get(DAMAGED_BLOCK, {0}) | vm.damage
        self.backups[directory] = (name, copies)

    def subject(self, words: list[str]) -> str | None:
        """The VM or service that a command of relevo is about."""
        operands = [word for word in words[1:] if not word.startswith("-")]
        if words[0] == "restore" and operands:
            directory = re.match(r".*/backups/\d+", operands[0])
            return self.backups.get(directory[0] if directory else "", (None,))[0]
        return operands[0] if operands else None

    def apply(self, words: list[str], code: int) -> None:
        """words: the arguments of relevo."""
        verb, name = words[0], self.subject(words)
        if code == REFUSED or not name:
            return
        vm = self.vm(name)
        if verb == "add" and not vm.must_exist:
            self._replace(name, [{"vda": {}}], code)
            vm.snapshots = []
        elif verb == "remove" and code == DONE:
            self.vms[name] = Vm()
        elif verb == "remove":
            vm.must_exist = False
        elif verb == "snapshot" and "--delete" in words:
            vm.snapshots = [] if code == DONE else vm.snapshots
        elif verb == "snapshot":
            kept = [{target: blocks for target, blocks in contents.items() if target not in vm.unchecked}
                    for contents in copy.deepcopy(vm.contents)]
            vm.snapshots = kept + ([] if code == DONE else vm.snapshots)
        elif verb == "rollback":
            self._replace(name, vm.snapshots, code)
        elif verb == "backup":
            self._back_up(name, words[2])
        elif verb == "restore":
            self._replace(name, self.backups[re.match(r".*/backups/\d+", words[1])[0]][1], code)
        elif verb == "change":
            vm.unchecked |= {word[:-2] for word in words if re.fullmatch(r"vd.=-", word)}
