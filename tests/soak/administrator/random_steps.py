# SPDX-License-Identifier: GPL-2.0-or-later
"""random_steps: draws the steps of the soak `operator`. A round has one VM and one host in focus, and only some of the
commands and faults. So the few steps that interact meet far more often than they would in an even mixture. Two of
three rounds keep one fault on that VM's storage, and try each command that writes to storage, in a random order."""
from __future__ import annotations

import random
from typing import Callable, Iterator

from lasting_faults import LUNS, Fault
from sequence import Sequence, remedy_of
from test_site import BACKUPS, IMAGE, NODES, TEMPLATE

NAMES = {"pair": ("web", "db", "mail"), "pool": ("web", "db", "mail", "dns")}
DRBD, SAN, NFS = "--volume-group=vg", "--volume-group=san", "--folder=/srv/vms"
STORAGE = {"pair": (DRBD,), "pool": (SAN, SAN, NFS, DRBD)}
STORAGE_FAULTS = {DRBD: ("replica-fails", "damage"), SAN: tuple(LUNS), NFS: ("unmounted",)}
SHARED_VERBS = ("backup", "restore", "change", "stop", "move")
STORAGE_VERBS = {DRBD: (*SHARED_VERBS, "snapshot", "rollback", "verify", "replica"), SAN: SHARED_VERBS, NFS: SHARED_VERBS}
NEED_RUNNING_VM = ("backup", "move", "replica")
STEPS_OF_ROUND = 14
MOST_FAULTS = 2
IN_FOCUS = 0.7  # the share of steps with the round's VM, and with its host
INTERRUPTED = 0.12
LIMIT = "--limit=3m"
# How often each is drawn in a round that has it. The slow ones are rare.
WEIGHTS = {"add": 4, "remove": 3, "backup": 4, "restore": 5, "snapshot": 4, "rollback": 4, "change": 4, "replica": 3,
           "stop": 2, "start": 2, "restart": 1, "move": 3, "verify": 2, "recover": 1, "serve": 1, "drain": 1,
           "leave": 0.5, "join": 0.5, "drill": 0.4, "shutdown": 0.2, "notify": 0.2, "health": 0.2}


class Dice:
    def __init__(self, seed: int, sequence: Sequence) -> None:
        self.random, self.sequence, self.site = random.Random(seed), sequence, sequence.site
        self.names = NAMES[self.site.kind]
        self.focus_vm, self.focus_host = self.names[0], NODES[0]
        self.is_focused = False  # all commands are about that VM, while it exists
        self.backups = 0
        self.storage: dict[str, str] = {}  # of each VM, as its last add or restore asked for it

    def steps(self) -> Iterator[str]:
        """Without an end. Each step depends on the state that the one before has left."""
        for name, storage in zip(self.names, STORAGE[self.site.kind] * 2):
            yield f"a: relevo {self._add_words(name, storage)} --yes"
        faults = [(storage, kind) for storage in dict.fromkeys(STORAGE[self.site.kind])
                  for kind in STORAGE_FAULTS[storage]]
        while True:
            for number, fault in enumerate(self.random.sample(faults, len(faults))):
                yield from filter(None, self._storage_round(*fault))
                yield "mend"
                if number % 2:
                    yield from self._round()
                    yield "mend"

    def _stored_on(self, storage: str) -> list[str]:
        return [name for name in self._present() if self.storage.get(name) == storage]

    def _storage_round(self, storage: str, kind: str) -> Iterator[str | None]:
        """A fault can do harm that shows only later: in a cold start, in what was saved meanwhile, or in the next
        user of the space. So the commands that give up the VM come last, and each part ends with a repair."""
        if not self._stored_on(storage):
            name = self.random.choice(self._free() or self.names)
            yield f"a: relevo remove {name} --yes" if name in self._present() else None
            yield f"a: relevo {self._add_words(name, storage)} --yes"
        self.focus_vm = self.random.choice(self._stored_on(storage) or self.names)
        self.is_focused = True
        yield self._command(["backup"])
        yield from self._under_fault(kind, self.random.sample(STORAGE_VERBS[storage], len(STORAGE_VERBS[storage])))
        yield self._start_focus()
        if storage == DRBD or self.random.random() < 0.5:
            yield self._storage_fault(kind)
            hosts = self.sequence.seen.replicas(self.focus_vm) or self.site.hosts
            others = [host for host in hosts if host != self.focus_host]
            yield f"fault blackout {self.random.choice(others)}" if others else None
        yield "mend"
        if self.sequence.model.vm(self.focus_vm).snapshots:
            for host in sorted(self.sequence.seen.replicas(self.focus_vm)):  # each has a snapshot of its own
                yield f"{host}: relevo rollback {self.focus_vm} {LIMIT} --yes"
            yield f"{self._console()}: relevo snapshot {self.focus_vm} --delete --yes"
        yield from self._under_fault(kind, ["remove", *self.random.sample(("add", "restore"), 2)])
        yield "mend"
        if self.focus_vm not in self._present():  # the fault has prevented the restore
            yield self._command(["restore"])
        for name in self._stored_on(storage):
            yield f"{self._console()}: relevo restart {name} {LIMIT} --yes"

    def _under_fault(self, kind: str, verbs: list[str]) -> Iterator[str | None]:
        """The fault returns if a command has ended it."""
        for verb in verbs:
            yield self._storage_fault(kind)
            yield self._start_focus() if verb in NEED_RUNNING_VM else None
            yield self._command([verb])

    def _start_focus(self) -> str | None:
        is_stopped = self.focus_vm in self._present() and self.focus_vm not in self.sequence.seen.working()
        return f"{self._console()}: relevo start {self.focus_vm} {LIMIT} --yes" if is_stopped else None

    def _storage_fault(self, kind: str) -> str | None:
        """A host cannot lose the mount or the LUN that a running VM holds."""
        seen, vm = self.sequence.seen, self.focus_vm
        is_of_replica = kind in STORAGE_FAULTS[DRBD]
        hosts = sorted(seen.replicas(vm) if is_of_replica else set(self.site.hosts) - set(seen.places(vm)))
        if self.sequence.faults.active() or not hosts or vm not in self._present():
            return None
        self.focus_host = self.random.choice(hosts)
        return f"fault {Fault(kind, self.focus_host, vm if is_of_replica else '')}"

    def _round(self) -> Iterator[str]:
        self.focus_vm = self.random.choice(self._present() or self.names)
        self.focus_host, self.is_focused = self.random.choice(self.site.hosts), False
        verbs = [verb for verb in WEIGHTS if self.random.random() < 0.5] + ["add"]
        for _ in range(STEPS_OF_ROUND):
            draws: list[tuple[Callable[[], str | None], float]] = [
                (self._fault, 1 if self.sequence.faults.active() else 4), (self._repair, 0.5), (self._remedy, 0.7),
                (self._failover, 1.5 if self.sequence.faults.active() else 0.2), (lambda: self._command(verbs), 10)]
            step = None
            while not step:
                step = self.random.choices(*zip(*draws))[0]()
            yield step

    def _pick(self, choices: list[str] | tuple[str, ...], focus: str) -> str:
        return focus if focus in choices and self.random.random() < IN_FOCUS else self.random.choice(choices)

    def _present(self) -> list[str]:
        return [name for name in self.names if name in self.sequence.seen.services()]

    def _free(self) -> list[str]:
        return [name for name in self.names if name not in self._present()]

    def _vm(self) -> str:
        if self.is_focused and self.focus_vm in self._present():
            return self.focus_vm
        return self._pick(self._present() or self.names, self.focus_vm)

    def _host(self) -> str:
        return self._pick(self.site.hosts, self.focus_host)

    def _console(self) -> str:
        return self._pick(self.site.running() or NODES, self.focus_host)

    def _fault(self) -> str | None:
        active, vm, host = self.sequence.faults.active(), self._vm(), self._host()
        kinds = ["off", "blackout", "uplink"]
        if host in self.sequence.seen.replicas(vm):
            kinds += ["replica-fails", "damage"] * 3
        elif self.site.kind == "pool":
            kinds += ["unmounted", *LUNS] * 2 + ["unmounted"] * 2
        kind = self.random.choice(kinds)
        fault = Fault(kind, host, vm if kind in ("replica-fails", "damage") else "")
        if len(active) >= MOST_FAULTS or fault in active or host in self.site.dark:
            return None
        return None if self.site.dark and kind in ("off", "blackout") else f"fault {fault}"

    def _repair(self) -> str | None:
        faults = [fault for fault in self.sequence.faults.active() if fault.kind != "damage"]
        return f"repair {self.random.choice(faults)}" if faults else None

    def _failover(self) -> str | None:
        hosts = sorted({host for host, _ in self.sequence.seen.working().values()})
        can_fail = self.sequence.seen.has_no_problems() and len(self.sequence.faults.active()) < MOST_FAULTS
        return f"failover {self.random.choice(hosts)}" if hosts and can_fail else None

    def _remedy(self) -> str | None:
        remedies = [remedy for remedy in map(remedy_of, self.sequence.seen.status["problems"]) if remedy]
        return f"{self._console()}: {self.random.choice(remedies)}" if remedies else None

    def _command(self, verbs: list[str]) -> str | None:
        verb = self.random.choices(verbs, [WEIGHTS[verb] for verb in verbs])[0]
        words, host = getattr(self, f"_{verb}")(), self._console()
        if not words:
            return None
        if verb == "backup":
            host = next(iter(self.sequence.seen.places(words.split()[1])), host)
        interruption = ""
        if self.random.random() < INTERRUPTED:
            signal = self.random.choice(("INT", "KILL"))
            interruption = f"timeout --preserve-status --signal={signal} {self.random.uniform(1, 10):.1f} "
        return f"{host}: {interruption}relevo {words} --yes"

    def _add_words(self, name: str, storage: str) -> str:
        if name not in self._present():
            self.storage[name] = storage
        source = self.random.choice((*[f"--import={TEMPLATE}"] * 3,
                                     f"--image={IMAGE} --memory=64M --vcpus=1 --system=linux2016"))
        return f"add {name} {source} {storage}"

    def _add(self) -> str | None:
        free = self._free()
        if not free and self.random.random() < 0.9:
            return None
        return self._add_words(self.random.choice(free or self.names), self.random.choice(STORAGE[self.site.kind]))

    def _remove(self) -> str:
        has_service = "www" in self.sequence.seen.services()
        return f"remove {'www' if has_service and self.random.random() < 0.4 else self._vm()}"

    def _backup(self) -> str:
        self.backups += 1
        return f"backup {self._vm()} {BACKUPS}/{self.backups}"

    def _restore(self) -> str | None:
        backups = self.sequence.model.backups
        complete = [directory for directory, (name, _) in backups.items()
                    if any(self.site.path_on("a", directory).glob(f"{name}-*"))]
        if not complete:
            return None
        in_focus = [directory for directory in complete if backups[directory][0] == self.focus_vm]
        directory = self._pick(complete, in_focus[-1] if in_focus else "")
        name = backups[directory][0]
        places = [self.storage[name]] if self.is_focused else STORAGE[self.site.kind]
        storage = "" if name in self._present() else self.random.choice(("", *places))
        if storage:
            self.storage[name] = storage
        return f"restore {directory}/{name}-* --replace {storage} {LIMIT}"

    def _snapshot(self) -> str:
        vm = self._vm()
        deletes = self.sequence.model.vm(vm).snapshots and self.random.random() < 0.6
        return f"snapshot {vm}" + (" --delete" if deletes else "")

    def _rollback(self) -> str | None:
        vm = self._vm()
        return f"rollback {vm} {LIMIT}" if self.sequence.model.vm(vm).snapshots or self.random.random() < 0.1 else None

    def _change(self) -> str:
        hosts = ",".join(sorted(self.random.sample(self.site.hosts, 2)))
        return f"change {self._vm()} " + self.random.choice((
            "vda=+4M", "disk=+8M", "vdb=-", f"memory={self.random.choice((64, 96))}M", f"home={self._host()}", "home=-",
            f"priority={self.random.randrange(3)}", f"hosts={hosts}", "hosts=-", "apart=team", "net=+br0"))

    def _replica(self) -> str | None:
        vm = self._vm()
        others = [host for host in self.site.hosts if host not in self.sequence.seen.replicas(vm)]
        return f"change {vm} replica={others[0]}" if len(others) == 1 else None

    def _stop(self) -> str:
        return f"stop {self._vm()} {self.random.choice(('', '--force'))} {LIMIT}"

    def _start(self) -> str:
        stopped = [name for name in self._present() if name not in self.sequence.seen.working()]
        return f"start {self.random.choice(stopped) if stopped else self._vm()} {LIMIT}"

    def _restart(self) -> str:
        return f"restart {self._vm()} {LIMIT}"

    def _move(self) -> str:
        return self.random.choice((*[f"move {self._vm()} {self._host()}"] * 4, "move --home")) + f" {LIMIT}"

    def _verify(self) -> str:
        damaged = [fault for fault in self.sequence.faults.active() if fault.kind == "damage"]
        if damaged:
            return f"verify {damaged[0].vm} --overwrite={damaged[0].host} --settle=2s"
        return f"verify {self._vm()} --settle=2s"

    def _recover(self) -> str:
        return f"recover {self._vm()}"

    def _serve(self) -> str:
        """The backend is the sshd of a host, because the VMs have no network stack."""
        return f"serve www --address={self.site.network}.100/24 --to={self.site.network}.3:22 --port=2222 --tcp"

    def _drain(self) -> str:
        relocations = self.sequence.seen.status.get("relocations", ())
        drained = [entry["name"] for entry in relocations if entry["kind"] == "drain"]
        return f"drain {drained[0]} --end {LIMIT}" if drained else f"drain {self._host()} {LIMIT}"

    def _leave(self) -> str:
        return f"leave {self._host()}"

    def _join(self) -> str:
        host = self._host()
        return self.site.join_command(host, [host]).removeprefix("relevo ").removesuffix(" --yes")

    def _drill(self) -> str:
        host = self._host()
        return "drill " + self.random.choice((f"move {self._vm()}", f"site {host}", f"cut {host} --really"))

    def _shutdown(self) -> str:
        return "shutdown --within=2m"

    def _notify(self) -> str:
        return "notify --script=/bin/true"

    def _health(self) -> str:
        return "health --enable"
