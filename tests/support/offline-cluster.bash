# SPDX-License-Identifier: GPL-2.0-or-later
# offline-cluster: Pacemaker's real tools answer from a file, as if a cluster ran on this node.

offline_cluster() {
	local tool empty=$BATS_FILE_TMPDIR/empty-cib.xml
	[ -e "$empty" ] || python3 -B "$TESTS/support/cib.py" empty "$(uname -n)" >"$empty"
	cp "$empty" "$BATS_TEST_TMPDIR/cib.xml"
	mkdir -p "$BATS_TEST_TMPDIR/bin"
	for tool in cibadmin crm_mon; do
		printf '#!/bin/sh\nCIB_file=%s exec %s "$@"\n' "$BATS_TEST_TMPDIR/cib.xml" "$(command -v $tool)" \
			>"$BATS_TEST_TMPDIR/bin/$tool"
		chmod 755 "$BATS_TEST_TMPDIR/bin/$tool"
	done
	# shellcheck disable=SC2016 # the stand-in expands it
	printf '#!/bin/sh\ncase $1 in --quorum) echo 0 ;; *) uname -n ;; esac\n' | install /dev/stdin "$BATS_TEST_TMPDIR/bin/crm_node"
	PATH=$BATS_TEST_TMPDIR/bin:$PATH
}

# Adds a resource that is stopped on purpose.
add_resource() { # ID TYPE [PARAMETER=VALUE]...
	local pair pairs=""
	for pair in "${@:3}"; do
		pairs+="<nvpair id='$1-${pair%%=*}' name='${pair%%=*}' value='${pair#*=}'/>"
	done
	cibadmin --create --scope resources --xml-text "<primitive id='$1' class='ocf' provider='relevo' type='$2'>
		<instance_attributes id='$1-parameters'>$pairs</instance_attributes><meta_attributes id='$1-meta'>
		<nvpair id='$1-role' name='target-role' value='Stopped'/></meta_attributes></primitive>"
}
