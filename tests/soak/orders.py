# SPDX-License-Identifier: GPL-2.0-or-later
"""orders: what an administrator asks of the cluster while tests/soak/sites does faults to it, and
takes back."""
from harm import Kind, end_other
from sites_files import ADDRESSES, ARBITRATOR, GUESTS, SITES

THINGS = (*GUESTS, *ADDRESSES)


def ask(*words):
    """Begins it and does not wait: a command may take as long as what it asks for."""
    def begin(chaos, step):
        command = [word.format(thing=step.where, site=step.part) for word in words]
        chaos.inside(step, command, ARBITRATOR)
    return begin


def take_back(*words):
    """Tries until it is done, as an administrator would."""
    def end(chaos, step):
        chaos.end_process(step)
        chaos.insist(ARBITRATOR, [word.format(thing=step.where, site=step.part) for word in words])
    return end


KINDS = {
    "move": Kind(ask("crm_resource", "--move", "--resource", "{thing}", "--node", "{site}"),
                 take_back("crm_resource", "--clear", "--resource", "{thing}"),
                 places=THINGS, parts=SITES, lasts=(20, 60)),
    # `crm_standby --delete` exits with 0 even if it cannot reach the cluster.
    "standby": Kind(ask("crm_standby", "--node", "{thing}", "--update", "on"),
                    take_back("crm_attribute", "--node", "{thing}", "--name", "standby", "--delete"),
                    lasts=(15, 60)),
    "cleanup": Kind(ask("crm_resource", "--cleanup"), end_other),
    "restart": Kind(ask("crm_resource", "--restart", "--resource", "{thing}", "--timeout", "60"),
                    end_other, places=(*THINGS, "balancers")),
}
