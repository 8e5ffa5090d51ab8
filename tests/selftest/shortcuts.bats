#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# shortcuts: what saves CPU time in the other suites changes none of their results.
load ../support/node.bash

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	export CIB_file=$PWD/cib.xml
}

@test "a query of a CIB file is answered from the cache only for the same arguments and content" {
	python3 -B "$TESTS/support/cib.py" empty a >cib.xml
	cibadmin --query >first
	[ -n "$(ls /run/cib-answers)" ]
	strace -f -o calls -e trace=execve cibadmin --query | cmp - first
	run -1 grep /usr/libexec/lab/cibadmin calls
	[[ $(cibadmin --query --scope nodes) == '<nodes>'* ]]
	touch -r cib.xml stamp
	sed -i 's/uname="a"/uname="b"/' cib.xml
	touch -r stamp cib.xml
	cibadmin --query | grep 'uname="b"'
	run -105 cibadmin --query --xpath //primitive
	run -105 cibadmin --query --xpath //primitive
}

@test "crm_mon is answered from the cache only if the time cannot change its answer" {
	python3 -B "$TESTS/support/cib.py" empty a >cib.xml
	crm_mon --one-shot --output-as=xml >first
	strace -f -o calls -e trace=execve crm_mon --one-shot --output-as=xml | cmp - first
	run -1 grep /usr/libexec/lab/crm_mon calls
	cibadmin --create --scope crm_config --xml-text "<cluster_property_set id='later'><rule id='rule' score='1'>
		<date_expression id='date' operation='gt' start='2001-01-01'/></rule></cluster_property_set>"
	crm_mon --one-shot --output-as=xml
	strace -f -o calls -e trace=execve crm_mon --one-shot --output-as=xml
	grep /usr/libexec/lab/crm_mon calls
}

@test "the rewritten schemas accept and reject the same configurations as the installed ones" {
	local version directory
	python3 -B - "$TESTS/support/schema-sample.xml" <<-'END'
		import itertools, sys, xml.etree.ElementTree as xml
		tree, numbers = xml.parse(sys.argv[1]), itertools.count()
		save = lambda: tree.write(f"{next(numbers)}.xml")
		save()
		for element in list(tree.iter()):
		    for name, value in list(element.items()):
		        for other in ("1 x", "interval", "is_managed"):
		            element.set(name, other)
		            save()
		        del element.attrib[name]
		        save()
		        element.set(name, value)
		    for index, child in enumerate(list(element)):
		        element.remove(child)
		        save()
		        element.insert(index, child)
	END
	for version in 3.2 3.9; do
		for directory in /usr/share/pacemaker /usr/libexec/lab/schemas; do
			xmllint --noout --relaxng $directory/pacemaker-$version.rng [0-9]*.xml 2>&1 |
				grep -E '^[0-9]+\.xml (validates|fails)' >"${directory##*/}"
		done
		diff pacemaker schemas
		grep -x '0.xml validates' schemas
		grep -q fails schemas
	done
	sed 's/<resources>/&<unknown\/>/' 0.xml >invalid
	CIB_file=$PWD/invalid run ! cibadmin --query
	CIB_file=$PWD/0.xml cibadmin --query
}

@test "a failed test names the line of the command that has failed, also in a helper" {
	printf '%s\n' "load '$TESTS/support/node.bash'" 'helper() {' '[[ a = b ]]' 'true' '}' \
		'@''test one {' 'true' 'helper' 'true' '}' >inner.bats
	run -1 env -i PATH=/usr/bin:/bin bats --tap inner.bats 3>&-
	[[ $output == *"helper' in file inner.bats, line 3,"*"inner.bats, line 8)"* ]] || fail "$output"
}
