# SPDX-License-Identifier: GPL-2.0-or-later
"""plan: what happens to two sites, drawn from a seed alone: the same seed gives the same faults and
orders in the same order, with the same pauses, whatever the sites make of them."""
import itertools
import random
from dataclasses import dataclass, replace

import harm
import orders
import sabotage as sabotages
import stale

FAULTS = {**harm.KINDS, **stale.KINDS}
KINDS = {**FAULTS, **orders.KINDS, **sabotages.KINDS}
MOST_FAULTS = 3  # of a round
PAUSE_S = 12  # the longest between two steps
ORDERED = 0.7  # so many of the rounds have an administrator at work


@dataclass(frozen=True)
class Step:
    """One fault or order. number: it has this in its round; part: which of several, or how much."""
    number: int
    kind: str
    where: str
    part: str
    pause: float
    lasts: float

    def __str__(self):
        part = f" ({self.part})" if self.part not in self.kind else ""
        lasts = f" for {self.lasts:g} s" if self.lasts else ""
        return f"+{self.pause:g} s {self.kind} {self.where}{part}{lasts}"


class Bag:
    """Each thing as often as the others, in any order."""

    def __init__(self, dice, things):
        self.dice, self.things, self.left = dice, list(things), []

    def draw(self):
        if not self.left:
            self.left = list(self.things)
            self.dice.shuffle(self.left)
        return self.left.pop()


def step(dice, number, name):
    kind = KINDS[name]
    return Step(number, name, dice.choice(kind.places), dice.choice(kind.parts),
                round(dice.uniform(0, PAUSE_S), 1), round(dice.uniform(*kind.lasts), 1))


def rounds(seed, only=()):
    """For ever: a round's steps, of both types in turn. only: these kinds of faults, and no orders."""
    sources = [draw(seed, [name for name in only if name in kinds])
               for draw, kinds in ((mixed_rounds, harm.KINDS), (stale_rounds, stale.KINDS))
               if not only or kinds.keys() & only]
    return map(next, itertools.cycle(sources))


def stale_rounds(seed, only):
    """A site's replicas fall behind, and before they can catch up it is left in charge."""
    dice = random.Random(seed)
    faults, lags = Bag(dice, only or stale.KINDS), Bag(dice, stale.LAGS)
    while True:
        lag, fault = step(dice, 0, lags.draw()), step(dice, 1, faults.draw())
        yield [replace(lag, where=fault.where, lasts=2 * stale.LAG_S), replace(fault, pause=stale.LAG_S)]


def mixed_rounds(seed, only):
    dice = random.Random(seed)
    faults, asked = Bag(dice, only or harm.KINDS), Bag(dice, orders.KINDS)
    while True:
        names = [faults.draw() for _ in range(dice.randint(1, MOST_FAULTS))]
        if harm.REPLACED in names:
            # The other site has the only good copy: it is no promise that a guest outlives that one.
            faults.left += [name for name in names if name != harm.REPLACED]
            names = [harm.REPLACED, asked.draw(), asked.draw()]
        elif not only and dice.random() < ORDERED:
            names.insert(dice.randint(0, len(names)), asked.draw())
        yield [step(dice, number, name) for number, name in enumerate(names)]


def sabotage():
    """One round."""
    dice = random.Random(0)
    yield [step(dice, number, name) for number, name in enumerate(sabotages.KINDS)]
