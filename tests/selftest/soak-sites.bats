#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# night: it tests the soak
# soak-sites: what `make soak ONLY=sites` draws and judges: each witness sees what it is there for. The sites
# themselves are the business of the soak.
load ../support/node.bash

soak=$TESTS/soak

python() {
	python3 -B -c "import sys
sys.path[:0] = ['$soak', '$soak/../demo', '$soak/../lab']
$1"
}

@test "a seed gives the same faults, orders and pauses again, and each fault as often as the others" {
	run -0 python "
import itertools
import harm, plan
def draw(seed):
    return [list(map(str, steps)) for steps in itertools.islice(plan.rounds(seed), 100)]
print(draw(7) == draw(7), draw(7) != draw(8))
kinds = [step.kind for steps in itertools.islice(plan.rounds(7), 0, 300, 2) for step in steps]
counts = [kinds.count(name) for name in harm.KINDS]
print(min(counts) > 5, max(counts) - min(counts) <= 1)
only = {step.kind for steps in itertools.islice(plan.rounds(7, ['ring_cut']), 9) for step in steps}
print(only)"
	[ "$output" = $'True True\nTrue True\n{\'ring_cut\'}' ]
}

@test "every second round leaves a site with old replicas in charge, and a blackout ends in each order" {
	run -0 python "
import itertools
from unittest.mock import Mock
import plan, stale
rounds = list(itertools.islice(plan.rounds(7), 1, 400, 2))
print(all(lag.where == fault.where and lag.lasts > fault.pause for lag, fault in rounds),
      {(lag.kind, fault.kind) for lag, fault in rounds} == set(itertools.product(stale.LAGS, stale.KINDS)))
orders = set()
for _, fault in itertools.islice(plan.rounds(7, ['blackout']), 50):
    sites = Mock()
    stale.blackout(sites, fault)
    orders.add(''.join(call.args[0] for call in sites.held_off.discard.call_args_list))
print(*sorted(orders))"
	[ "$output" = $'True True\nab ac ba bc ca cb' ]
}

@test "two cards that answer for one address are seen from the client" {
	ip link add name br0 type bridge
	ip link set br0 up
	ip addr add 10.9.0.200/24 dev br0
	local owner
	for owner in one two; do
		ip netns add $owner
		ip link add name $owner type veth peer name eth0 netns $owner
		ip link set $owner master br0 up
		ip -n $owner addr add 10.9.0.101/24 dev eth0
	done
	ip -n one link set eth0 up
	run -0 python "
import subprocess, time
import witnesses
from promises import Promises
from sites_files import ADDRESSES
class Lab:
    config = {'network': '10.9.0'}
    def address(self, name):
        return '10.9.0.200'
    def popen(self, node, command, **options):
        return subprocess.Popen(command, **options)
promises = Promises(1, print)
owners = witnesses.Owners(Lab(), promises)
time.sleep(2.5)
print(len(promises.broken))
subprocess.run(['ip', '-n', 'two', 'link', 'set', 'eth0', 'up'], check=True)
end = time.monotonic() + 20
while not promises.broken and time.monotonic() < end:
    time.sleep(0.1)
owners.close()"
	[ "${lines[0]}" = 0 ]
	[[ ${lines[1]} == "BROKEN in round 0: an address answers from one site: vip1 answers from "*" and "* ]]
}

@test "a guest's qemu at both sites is one too many, but for the window of a live move" {
	cp "$(command -v bash)" "$BATS_TEST_TMPDIR/qemu-system-x86"
	run -0 python "
import subprocess
import sites_files, witnesses
from promises import Promises
def look():
    with subprocess.Popen(['bash', '-c', witnesses.LOOK], text=True, stdin=subprocess.PIPE,
                          stdout=subprocess.PIPE) as process:
        line = process.stdout.readline()
        process.kill()
    return line
print(look().strip())
with subprocess.Popen(['$BATS_TEST_TMPDIR/qemu-system-x86', '-c', 'read x', 'x', '-uuid',
                       sites_files.uuid('g3')], stdin=subprocess.PIPE) as guest:
    line = look()
    guest.kill()
print(line.strip())
class Quiet(witnesses.Copies):
    def watch(self, node):
        pass
promises = Promises(1, print)
copies = Quiet(None, ('a', 'b'), promises)
for other in ('shut g1', 'open g3', 'shut g3'):
    for _ in range(3):
        copies.take('b', other)
        copies.take('a', line)
    print(len(promises.broken))"
	[ "$output" = "shut
shut g3
0
0
BROKEN in round 0: a guest runs once: g3 runs at both sites
1" ]
}

@test "what a site has that it had not at first is left over, but for what is at work" {
	run -0 python "
import leftovers
fresh = '''process 900 libvirtd
descriptors 30 ringd
file 0 domain-g1
'''
print(*leftovers.compare(fresh, fresh + 'process 3 domain\nprocess 4123168608 balancer\nprocess 400 qemu-system-x86\n' +
                         'file 0 domain-g3\nfile 0 mirror-r1.resync.lock\n', ['g1', 'g3']))
print(*leftovers.compare(fresh, fresh.replace('30', '60') +
      'process 100 drbdsetup\nfile 0 window-g1\nrule 0 table ip x\n'), sep='\n')"
	[ "$output" = "
1 drbdsetup more
ringd has 60 descriptors, 30 at first
file domain-g1
file window-g1
rule table ip x" ]
}

@test "a node is fenced or reset without need if nothing had taken it or its quorum away" {
	run -0 python "
import chaos, harm
from plan import Step
site = chaos.Chaos(None, None, 0, None)
for kind, where, begin, said in (('corosync_killed', 'a', 99, ''), ('libvirtd_killed', 'a', 198, ''),
                                 ('agent_killed', 'b', 399, 'domain stop killed'),
                                 ('site_lost', 'a', 599, ''), ('site_lost', 'a', 799, ''), ('vote_lost', 'c', 799, '')):
    step = Step(0, kind, where, '', 0, 0)
    site.history.append([harm.KINDS[kind], step, begin, begin, said])
print(*(site.excused(*end) for end in ((100, 'a'), (200, 'a'), (400, 'b'), (600, 'b'), (800, 'b'))))"
	[ "$output" = "True False True False True" ]
}

@test "late fencing is excused only if a fencer was stopped at the time of the fault" {
	run -0 python "
import chaos, harm
from plan import Step
site = chaos.Chaos(None, None, 0, None)
for part, end in (('fenced', 105), ('fenced', 101), ('attrd', 105)):
    site.history = [[harm.KINDS[kind], Step(0, kind, 'a', 'pacemaker-' + name, 0, 0), *times, ''] for kind, name, *times in (
        ('pacemaker_stopped', part, 100, end), ('pacemaker_killed', 'based', 102, 102))]
    print(site.excused(250, 'a'), site.excused(350, 'a'), end=' ')"
	[ "$output" = "True False False False False False " ]
}

@test "a short pause alone excuses no reset, and a flapping third location only its own" {
	run -0 python "
import chaos, harm
from plan import Step
site = chaos.Chaos(None, None, 0, None)
for kind, where, begin in (('network_paused', 'all', 99), ('vote_flapping', 'b,c', 299),
                           ('power_cut', 'a', 495), ('network_paused', 'all', 499)):
    site.history.append([harm.KINDS[kind], Step(0, kind, where, '', 0, 0), begin, begin + 4, ''])
print(*(site.excused(*end) for end in ((105, 'a'), (305, 'b'), (305, 'c'), (505, 'b'))))"
	[ "$output" = "False False True True" ]
}

@test "a stalled site counts as a second primary unless it resets itself when it wakes" {
	run -0 python "
import chaos, harm
from plan import Step
site = chaos.Chaos(None, None, 0, None)
for kind, begin in (('site_stalled', 100), ('site_cut_off', 300)):
    site.history.append([harm.KINDS[kind], Step(0, kind, 'a', '', 0, 0), begin, begin + 50, ''])
print(*(site.never_resumed(when, 'a', ends) for when, ends in (
    (140, [(151, 'a')]), (140, [(170, 'a')]), (140, [(151, 'b')]), (90, [(151, 'a')]), (340, [(351, 'a')]))))"
	[ "$output" = "True False False False False" ]
}

@test "a folder is full until the fault ends, and an agent at work is killed" {
	run -0 python "
import harm, sys
print(harm.FILL.format('/run'), harm.EMPTY.format('/run'), harm.KILL_AGENT, harm.SLOW, sep='\n----\n')"
	awk -v RS='\n----\n' -v folder="$BATS_TEST_TMPDIR" '{ print >(folder "/" NR) }' <<<"$output"
	cd "$BATS_TEST_TMPDIR"
	sh 1
	run ! dd if=/dev/zero of=/run/more bs=64k count=1
	[[ $output == *"No space left on device"* ]]
	sh 2
	run -0 dd if=/dev/zero of=/run/more bs=64k count=1
	bash -c 'exec -a /usr/lib/ocf/resource.d/relevo/domain sleep 100' &
	run -0 timeout 10 sh 3
	[ "$output" = "domain 100 killed" ]
	wait $! || status=$?
	[ "$status" = 137 ]
}

@test "a slow disk is served in turns, and goes on when the fault has ended" {
	bash -c 'exec -a qemu-storage-daemon sleep 100' &
	local disk=$! states
	run -0 python "
import harm, subprocess, time
seen = set()
with subprocess.Popen(['bash', '-c', harm.SLOW], stdin=subprocess.PIPE) as slow:
    end = time.monotonic() + 10
    while not {'S', 'T'} <= seen and time.monotonic() < end:
        seen.add(open('/proc/$disk/stat').read().split()[2])
    slow.stdin.close()
while open('/proc/$disk/stat').read().split()[2] == 'R':
    time.sleep(0.01)
print('T' in seen, open('/proc/$disk/stat').read().split()[2])"
	kill $disk
	[ "$output" = "True S" ]
}

@test "sites that do not recover, or not to stay, have broken a promise" {
	run -0 python "
import chaos
from promises import Promises
chaos.HEALTHY_S, chaos.SETTLED_S = 0.4, 0.2
class Quiet(chaos.Chaos):
    def __init__(self, answers):
        self.promises, self.answers, self.history = Promises(1, lambda words: None), answers, []
    def turn(self):
        chaos.time.sleep(0.05)
    def missing(self):
        return next(self.answers)
import itertools, time
for answers in (itertools.repeat('g1'), itertools.cycle([None, 'g1']), itertools.repeat(None)):
    sites = Quiet(answers)
    print(sites.await_health(time.monotonic()), len(sites.promises.broken))"
	[ "$output" = $'None 1\nNone 1\n0.0 0' ]
}

@test "a forecast is wrong if a service ends up elsewhere, is restarted, is late or runs against it" {
	run -0 python "
from forecast import Outcome, mistakes, predicted
def service(name, node, result, person=False):
    entry = {'result': result, 'nodes': ['b'], 'needs_person': person, 'downtime_milliseconds': 20000,
             'milliseconds': 5000}
    return {'name': name, 'nodes': [node], 'if_host_fails': {}, 'if_site_fails': {'north': entry}}
status = {'nodes': [{'name': 'a', 'site': 'north'}],
          'services': [service('g1', 'a', 'moves'), service('g3', 'b', 'stays'), service('vip1', 'a', 'moves', True)]}
expected = predicted(status, 'if_site_fails', 'a')
right = {'g1': Outcome('b', 39), 'g3': Outcome('b', 0), 'vip1': Outcome(None, None)}
print(len(mistakes(expected, right)), *(len(mistakes(expected, {**right, name: outcome})) for name, outcome in (
    ('g1', Outcome(None, None)), ('g1', Outcome('b', 41)), ('g3', Outcome('b', 30)), ('vip1', Outcome('b', 9)),
    ('vip2', Outcome('b', 0)))))
status['services'][0]['if_site_fails']['north']['milliseconds'] = None
expected = predicted(status, 'if_site_fails', 'a')
print(*(len(mistakes(expected, {**right, 'g1': Outcome(node, 41)})) for node in 'ba'))"
	[ "$output" = $'0 1 1 1 1 1\n0 1' ]
}

@test "sites that do not start are tried again, and then it is an error" {
	run -0 python "
import io, hour
from lab import LabError
class Quiet(hour.Hour):
    def __init__(self, failures):
        super().__init__(None, io.StringIO(), 1)
        self.failures = failures
    def fresh_lab(self):
        self.failures -= 1
        if self.failures >= 0:
            raise LabError('busy')
        print('up')
for failures in (2, 3):
    try:
        Quiet(failures).begin_lab()
    except LabError as why:
        print(why)"
	[ "$output" = "the sites did not start: busy
the sites did not start: busy
up
the sites did not start: busy
the sites did not start: busy
the sites did not start: busy
busy" ]
}
