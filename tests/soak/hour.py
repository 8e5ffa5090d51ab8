# SPDX-License-Identifier: GPL-2.0-or-later
"""hour: the rounds of tests/soak/sites, one after the other, and their report. Sites that do not recover
by themselves are replaced by a fresh lab; the logs of the old one are kept beside it."""
import itertools
import json
import shutil
import signal
import time
from collections import Counter
from pathlib import Path

import orders
import plan
import rounds
from chaos import Chaos
from promises import Promises
from scenario import FAILURES
from screen import Screen
from sites import make_lab

NAME = "sites"
TRIES = 3  # of a fresh lab


class Hour:
    def __init__(self, options, log, seed):
        self.options, self.log, self.seed = options, log, seed
        self.promises = Promises(seed, self.say)
        self.chaos, self.counts, self.healthy = None, Counter(), []
        self.rounds, self.labs, self.error = 0, 0, None

    def say(self, words):
        print(words, flush=True)
        print(words, file=self.log, flush=True)

    def begin_lab(self):
        """A busy machine may need more than one try."""
        for left in reversed(range(TRIES)):
            try:
                return self.fresh_lab()
            except FAILURES as why:
                self.say(f"the sites did not start: {why}")
                self.end_lab()
                if not left:
                    raise

    def fresh_lab(self):
        self.labs += 1
        lab = make_lab(name=self.options.name, state=self.options.state,
                       network=self.options.network, token_ms=rounds.TOKEN_MS,
                       disk_mib=rounds.DISK_MIB, with_watchdog=True)
        self.chaos = Chaos(lab, Screen(self.log), time.time(), self.promises)
        self.chaos.set_up()

    def end_lab(self, number=None):
        """number: of the round whose logs are to be kept."""
        if not self.chaos:
            return
        chaos, self.chaos = self.chaos, None
        if number is not None:
            kept = chaos.lab.path.with_name(f"{chaos.lab.path.name}-round-{number}")
            logs = (chaos.lab.path / "log").resolve()
            shutil.rmtree(kept, ignore_errors=True)
            kept.unlink(missing_ok=True)
            kept.symlink_to(logs)
            self.say(f"the sites' logs of this round: {logs}")
        chaos.close()

    def play(self, number, steps):
        if not self.chaos:
            self.begin_lab()
        self.promises.begin(number)
        broken = len(self.promises.broken)
        self.say(f"round {number}: {'; '.join(map(str, steps))}")
        self.rounds += 1
        self.counts.update(step.kind for step in steps)
        try:
            self.healthy.append(self.chaos.play(steps))
            self.say(f"round {number}: healthy after {self.healthy[-1]} s")
            self.chaos.check_forecast()
        except FAILURES as why:
            self.say(f"round {number}: {why}")
            if broken == len(self.promises.broken):
                self.promises.break_("healthy", str(why))
            self.end_lab(number)

    def report(self):
        counts = {name: self.counts[name] for name in (*plan.FAULTS, *orders.KINDS)}
        faults = sum(self.counts[name] for name in plan.FAULTS)
        return {"ok": bool(self.rounds) and not self.promises.broken and not self.error,
                "only": NAME, "seed": self.seed, "runs": self.rounds, "error": self.error,
                "faults": faults, "labs": self.labs,
                "healthy_max_s": max(self.healthy, default=None),
                **{f"count_{name}": count for name, count in counts.items()},
                **self.promises.report()}


def soak(options, count, minutes, path):
    """All rounds, with a report, also if it is interrupted."""
    seed = options.seed
    end = time.monotonic() + float(minutes) * 60 if float(minutes) else None
    Path(path).parent.mkdir(parents=True, exist_ok=True)
    with open(Path(path).with_name(f"{NAME}.log"), "w") as log:
        hour = Hour(options, log, seed)
        hour.say(f"SEED={seed}")
        drawn = plan.sabotage() if options.sabotage else plan.rounds(seed, options.fault)
        plans = itertools.islice(enumerate(drawn, 1), options.first - 1, None)
        try:
            for number, steps in plans:
                if time.monotonic() > end if end else hour.rounds >= int(count):
                    break
                hour.play(number, steps)
        except FAILURES as why:  # of a fresh lab
            hour.error = str(why)
        except (KeyboardInterrupt, SystemExit):
            hour.error = "interrupted"
        finally:
            signal.signal(signal.SIGINT, signal.SIG_IGN)
            signal.signal(signal.SIGTERM, signal.SIG_IGN)
            report = hour.report()
            Path(path).write_text(json.dumps(report, indent="\t") + "\n")
            hour.end_lab()
    print(json.dumps(report, indent="\t"))
    return report["ok"]
