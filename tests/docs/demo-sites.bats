#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: uml
# night: two sites, as make demo has them
# minutes: 40
# demo-sites: two active sites, as `make demo` has them: the parts that only calculate, then the demo
# itself, and the checks of `make soak ONLY=sites`.
load ../support/node.bash

demo=$TESTS/demo

python() {
	python3 -B -c "import sys
sys.path[:0] = ['$demo', '$demo/../lab']
$1"
}

@test "a record that was acknowledged and is not on the disk is lost, once" {
	run -0 python "
from ledger import Ledger
book = Ledger(['g1'])
book.hear('g1', 'boot-1 2')
book.hear('g1', 'boot-1 4')
book.hear('g1', 'boot-2 1')
book.hear('g1', '<html>')
def disk(*stamps):
    return b''.join(f'stamp a {words}\n'.encode().ljust(512, b'\0') for words in stamps)
good = disk('boot-1 1', 'boot-1 2', 'boot-1 3', 'boot-1 4', 'boot-2 1', 'boot-2 2')
bad = disk('boot-1 1', 'boot-1 2', 'boot-1 4', 'boot-2 1')
both = disk('boot-1 1', 'boot-2 1', 'boot-1 2', 'boot-1 3', 'boot-1 4')
for data in (good, both, bad, bad):
    print(book.acked(), book.check('g1', book.copy('g1'), data), len(book.lost))"
	[ "${lines[0]}" = "5 True 0" ]
	[ "${lines[1]}" = "5 False 0" ]
	[ "${lines[2]}" = "5 False 1" ]
	[ "${lines[3]}" = "5 False 1" ]
}

@test "two primaries are one fault for each time, but for those of an open window" {
	run -0 python "
import primaries
class Lab:
    window = True
    def is_on(self, node):
        return True
class Quiet(primaries.Primaries):
    def watch(self, node):
        pass
    def has_journal(self, node):
        return self.lab.window
watch = Quiet(Lab(), ('a', 'b'))
def hear(node, line):
    watch.note(node, *primaries.parse(line))
hear('a', 'shut exists resource name:r1 role:Primary suspended:no')
hear('b', 'shut exists resource name:r3 role:Primary suspended:no')
hear('b', 'open change resource name:r1 role:Primary suspended:no')
print(len(watch.doubles), len(watch.windows))
hear('b', 'open change resource name:r1 role:Secondary')
watch.lab.window = False
hear('b', 'open change resource name:r1 role:Primary')
print(len(watch.doubles))
hear('b', 'shut change resource name:r1 role:Secondary')
watch.lab.window = True
hear('b', 'shut change resource name:r1 role:Primary')
print(len(watch.doubles), primaries.parse('shut change connection name:r1 conn-name:b'))
watch.ended('a')
hear('b', 'shut change resource name:r1 role:Secondary')
hear('b', 'shut change resource name:r1 role:Primary')
print(len(watch.doubles))"
	[ "$output" = $'0 1\n1\n2 None\n2' ]
}

@test "a report of acts that were not played has all keys, and is not ok" {
	run -0 python "
import acts_report
report = acts_report.empty(3000)
acts_report.merge(report, {'power_cut': {'records_acked': 7, 'records_lost': 1}})
acts_report.judge(report)
print(report['ok'], report['records_acked'], report['records_lost'],
      report['live_move_records_lost'],
      'vip_outage_s was not measured' in report['error'], 'more than 0' in report['error'])"
	[ "$output" = "False 7 1 None True True" ]
}

@test "the demo fails if relevo log lacks an event, has one out of order, or needs more than a screen" {
	run -0 python "
from acts_report import log_shortcomings
cut = ['a is lost', 'a was fenced by c', 'g1 failed over from a to b, 6 s after the loss']
story = [*cut, 'a is back', 'b has a fault: its uplink eth0 has no carrier', 'g1 migrated live from b to a',
         'DRBD g1 has lost its peer on a', 'DRBD g1 no longer reports a problem', 'g3 migrated live from a to b',
         *cut, 'a is back', *cut]
for events in (story, story[:-1], [story[1], story[0], *story[2:]], story * 4):
    print(len(log_shortcomings([f'2027-01-01 15:13:24  {event}' for event in events])), end=' ')"
	[ "$output" = "0 1 1 1 " ]
}

@test "the demo builds its cluster with relevo, plays all acts without a lost record, and prints about two screens" {
	run -0 "$demo/demo" --lab uml --name sitesonce --out "$BATS_TEST_TMPDIR"
	((${#lines[@]} <= 100))
	run -0 python "
import json
report = json.load(open('$BATS_TEST_TMPDIR/report.json'))
print(report['uplink_cut_ok'], report['records_lost'], report['double_primary'], report['records_acked'] > 0,
      *sorted({command['command'].split()[1] for command in report['commands']}))"
	[ "$output" = "True 0 0 True add join move serve" ]
}

@test "the hour of faults notices each promise that is broken behind the sites' backs" {
	local report=$BATS_TEST_TMPDIR/report.json
	run -1 timeout 1000 "$TESTS/soak/sites" --name sabotage \
		--state "$BATS_TEST_TMPDIR/state" --sabotage soak 1 0 "$report"
	run -0 python "
import json
report = json.load(open('$report'))
print(report['runs'], report['error'], *sorted(found['promise'] for found in report['broken_promises']))"
	[ "$output" = "1 None connections_kept guest_once no_needless_fencing no_record_lost nothing_left one_owner one_primary" ] ||
		fail "$output $(tail -n 60 "$BATS_TEST_TMPDIR/sites.log")"
}
