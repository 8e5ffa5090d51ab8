#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# soak-operator: the disk model of `make soak ONLY=operator` rejects what relevo must not do, and allows what it may.
load ../support/node.bash

# The VM web exists, and has written 7 to block 1. wrong() shows its disk to the model, with these first blocks.
with_model() { # PYTHON on the standard input
	PYTHONPATH=$TESTS/soak/administrator python3 -SB -c "
from disk_model import Model
model = Model()
def relevo(words, code=0): model.apply(words.split(), code)
def wrong(*blocks, name='web'): return model.see(name, {'vda': list(blocks)})
relevo('add web')
model.write('web', 'vda', 1, 7, True)
$(cat)"
}

@test "an acknowledged write must stay, and another may be missing until it has been seen" {
	with_model <<-'END'
		assert wrong(0, 0, 0) and wrong(0, 7, 9) and not wrong(0, 7, 0)
		model.write('web', 'vda', 2, 8, False)
		assert not wrong(0, 7, 8) and wrong(0, 7, 0)
		assert 'missing' in model.see('web', {'vdb': [0, 7, 8]})
	END
}

@test "a rollback must bring the snapshot, unless it was refused or has failed" {
	with_model <<-'END'
		relevo('snapshot web')
		model.write('web', 'vda', 2, 8, True)
		relevo('rollback web', 2)
		assert wrong(0, 7, 0)
		relevo('rollback web', 1)
		assert not wrong(0, 7, 8) and wrong(0, 7, 0)
		relevo('rollback web')
		assert wrong(0, 7, 8) and not wrong(0, 7, 0)
	END
}

@test "a restore may change only the VM of its backup, and a new VM of an old name is empty" {
	with_model <<-'END'
		relevo('backup web /var/log/backups/1')
		relevo('remove web')
		assert wrong(0, 7)
		relevo('add db')
		relevo('add web')
		assert wrong(0, 7) and not wrong(0, 0)
		relevo('restore /var/log/backups/1/web-* --replace')
		assert wrong(0, 7, name='db') and wrong(0, 0) and not wrong(0, 7)
	END
}

@test "damage is tolerated while it lasts, and may return only from a backup that has it" {
	with_model <<-'END'
		model.vm('web').damage = {5}
		assert not wrong(5, 7) and wrong(6, 7)
		relevo('snapshot web')
		relevo('backup web /var/log/backups/1')
		model.vm('web').damage = set()
		relevo('rollback web')
		assert wrong(5, 7) and model.see_replica('web', [5, 7])
		relevo('restore /var/log/backups/1/web-* --replace')
		assert not wrong(5, 7)
	END
}

@test "a file to replay that is missing or has an unknown step gets one line, before any host starts" {
	local steps=$BATS_TEST_TMPDIR/steps
	replay() { "$TESTS/soak/operator" --state "$BATS_TEST_TMPDIR/state" --replay "$steps" soak 1 0 "$steps.json"; }
	run -1 replay
	[[ ${#lines[@]} = 1 && $output == *"cannot read $steps: No such file"* ]] || fail "$output"
	printf '\357\273\277pair\r\n# a comment\r\nmend\r\nfault of a\r\n' >"$steps"
	run -1 replay
	[[ ${#lines[@]} = 1 && $output == *"'fault of a' in $steps is no step"* ]] || fail "$output"
}
