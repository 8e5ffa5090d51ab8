#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# fence-bmc: fence_bmc against simulated BMCs with Redfish. join-redfish has the command, and watchdog-redfish a cluster.
# shellcheck disable=SC2154,SC2030,SC2031 # bats sets stderr, and each test has its own trust
load ../support/node.bash
load ../support/redfish.bash

BMC=/run/redfish OTHER=/run/other
LOGIN=(ip=127.0.0.21 username=cluster password=pass-w0rd)
GUEST=(username=guest password=guest-w0rd)
VENDORS='dmtf idrac ilo4 ilo5 xclarity supermicro openbmc ami'

setup_file() {
	is_throw_away
	start_redfish $BMC 127.0.0.21
	start_redfish $OTHER 127.0.0.22
	PIN=$(bmc_pin $BMC)
	export PIN
}

teardown_file() {
	stop_redfish $BMC
	stop_redfish $OTHER
}

setup() {
	unset PCMK_service
	reset_redfish $BMC
	reset_redfish $OTHER
	trust=("pinned_key=$PIN")
}

teardown() {
	rm -f $BMC/hung
	nft delete table ip lost 2>/dev/null || true
}

fence() { # CODE NAME=VALUE...
	run --separate-stderr "-$1" "${AGENT-fence_bmc}" <<<"$(printf '%s\n' "${LOGIN[@]}" "${trust[@]}" "${@:2}")"
	[[ $output$stderr != *w0rd* ]] || fail "a password is shown: $output $stderr"
}

fails_with() { # WORDS NAME=VALUE...
	fence 1 "${@:2}"
	[[ $stderr == *"$1"* ]] || fail "$stderr"
}

resets_are() { # TYPES
	[ "$(xargs <$BMC/resets)" = "$1" ] || fail "resets: $(xargs <$BMC/resets)"
}

has_had_no_login() { # DIRECTORY
	run -1 grep -v ' -$' "$1/requests"
}

@test "each vendor's BMC is rebooted, and its monitor fails for an account that may only read" {
	for vendor in $VENDORS; do
		reset_redfish $BMC
		echo "$vendor" | tee $BMC/vendor
		fence 0 action=monitor
		fails_with "user 'guest' may not switch the power" action=monitor "${GUEST[@]}"
		fence 0 action=reboot
		resets_are 'ForceOff On'
	done
}

# bats test_tags=night
@test "the stock agent works against the same simulator, and both agree on the state" {
	trust=(ssl_insecure=1)
	for vendor in $VENDORS; do
		reset_redfish $BMC
		echo "$vendor" | tee $BMC/vendor
		AGENT=fence_redfish fence 0 action=off
		fence 2 action=status
		fence 0 action=on
		AGENT=fence_redfish fence 0 action=status
		resets_are 'ForceOff On'
	done
}

@test "only the PowerState Off is off" {
	touch $BMC/stubborn
	for state in On PoweringOff PoweringOn Paused Unknown Reset ''; do
		echo "$state" >$BMC/power
		fails_with "cannot prove that it is off" action=off power_timeout=1ms
	done
	fails_with "is missing" action=status
	fails_with "is missing" action=monitor
}

@test "a system that reads as Off from the beginning gets ForceOff, and the answer decides" {
	echo Off >$BMC/power
	fence 2 action=status
	fails_with "lacks a privilege" action=off "${GUEST[@]}"
	fails_with "cannot prove that it is off" action=off power_timeout=1ms
	fence 0 action=off
	resets_are 'ForceOff ForceOff'
	echo 100 >$BMC/busy
	fails_with "HTTP 503" action=off power_timeout=1ms
	rm $BMC/busy
	echo On >$BMC/types
	fails_with "does not offer" action=off power_timeout=1ms
	rm $BMC/types
	for vendor in idrac ilo4; do
		echo $vendor >$BMC/vendor
		fence 0 action=off power_timeout=1ms
	done
}

@test "a system with another UUID is neither read nor switched" {
	local uuid=e7b45c00-8909-11eb-8000-3cecef123456
	for action in status monitor off diag; do
		fails_with "belongs to another machine" action=$action uuid=$uuid
	done
	echo 00000000-0000-0000-0000-000000000000 >$BMC/uuid
	fence 0 action=monitor uuid=$uuid
	fails_with "shows no UUID" action=monitor uuid=$uuid pinned_key= ssl_insecure=1
	resets_are ''
	echo $uuid >$BMC/uuid
	echo supermicro >$BMC/vendor
	fence 0 action=off uuid=$uuid
}

@test "a wrong password and a missing privilege have their own messages, and are not repeated" {
	fails_with "refuses the user 'cluster' or the password (HTTP 401)" action=off password=wrong-w0rd
	[ "$(grep -c ' cluster$' $BMC/requests)" = 1 ]
	for _ in 1 2 3; do
		PCMK_service=pacemaker-fenced fails_with "the password" action=monitor password=wrong-w0rd
	done
	[ "$(grep -c ' cluster$' $BMC/requests)" = 2 ]
	PCMK_service=pacemaker-fenced fence 0 action=monitor
	fails_with "user 'guest' lacks a privilege for /redfish/v1/Systems/1/Actions" action=off "${GUEST[@]}"
	[ "$(grep -c ^POST $BMC/requests)" = 1 ]
}

@test "it trusts a pinned key or a CA, and sends no credentials to anybody else" {
	trust=()
	fails_with "certificate is not trusted" action=off
	[[ $stderr == *"pinned_key=$PIN" ]]
	fails_with "certificate is not trusted" action=off ca_file=$OTHER/certificate.pem
	fails_with "certificate is not trusted" action=off ca_file=$OTHER/certificate.pem "pinned_key=$PIN"
	fails_with "is not the pinned one; if this is its key, set pinned_key=$PIN" action=off \
		"pinned_key=$(bmc_pin $OTHER)" ssl_insecure=1
	fence 0 action=identify
	[ "$output" = "pinned_key=$PIN" ]
	has_had_no_login $BMC
	fence 0 action=status ca_file=$BMC/certificate.pem
	https_proxy=http://127.0.0.22:443 fence 0 action=status ssl_insecure=1
	fails_with "is not a key" action=status pinned_key=$BMC/certificate.pem
}

@test "no redirect and no link leads to another host, port or scheme" {
	trust=(ssl_insecure=1)
	for fault in redirect link; do
		for target in https://127.0.0.22 //127.0.0.22 https://127.0.0.21@127.0.0.22 https://127.0.0.21:8443 http://127.0.0.21:443; do
			echo $target/redfish/v1/Systems/1 >$BMC/$fault
			fails_with "is not a path on this BMC" action=off
		done
		rm $BMC/$fault
	done
	[ ! -s $OTHER/requests ]
	echo https://127.0.0.21/redfish/v1/Systems/1 >$BMC/link
	fence 0 action=status
	echo /redfish/v1/Systems/1 >$BMC/redirect
	fails_with "HTTP 307" action=status
}

@test "a reply may have 1 MiB" {
	echo 1000000 >$BMC/padding
	fence 0 action=status
	echo 1048576 >$BMC/padding
	fails_with "larger than 1 MiB" action=status
}

@test "one of several systems must be named, and it must be one that can be switched" {
	echo HGX_Baseboard_0 >$BMC/systems
	fails_with "several systems, such as /redfish/v1/Systems/1 and /redfish/v1/Systems/HGX" action=off
	fails_with "is not a system that can be switched" action=off systems_uri=/redfish/v1/Systems/HGX_Baseboard_0
	resets_are ''
	fence 0 action=off systems-uri=/redfish/v1/Systems/1 ip=127.0.0.21:443 ipport=1
	resets_are ForceOff
}

@test "it uses only reset types that the BMC lists" {
	for vendor in dmtf supermicro; do
		reset_redfish $BMC
		echo $vendor >$BMC/vendor
		echo ForceOn ForceOff Nmi >$BMC/types
		fence 0 action=reboot
		fence 0 action=diag
		echo On GracefulShutdown PushPowerButton >$BMC/types
		fails_with "does not offer the reset type ForceOff" action=off
		fails_with "does not offer the reset type ForceOff" action=monitor
		resets_are 'ForceOff ForceOn Nmi'
	done
}

@test "after 503 it asks again, and after a conflict it reads the state" {
	echo 1 >$BMC/unavailable
	fence 0 action=status
	echo 2 >$BMC/busy
	fence 0 action=reboot
	resets_are 'ForceOff On'
	echo 100 >$BMC/unavailable
	fails_with "HTTP 503: Not ready." action=status login_timeout=500ms shell_timeout=500ms
	for vendor in idrac ilo4; do
		reset_redfish $BMC
		echo $vendor >$BMC/vendor
		echo 1 >$BMC/raced
		fence 0 action=off
		resets_are ''
		echo On >$BMC/power
		echo 2 >$BMC/refusing
		fence 0 action=off
		resets_are ForceOff
	done
}

@test "a lost or hung BMC has silence_timeout, and one with slow logins keeps its time" {
	local patient=(action=off silence_timeout=500ms shell_timeout=600)
	touch $BMC/hung
	fails_with "does not answer on https://127.0.0.21:443" "${patient[@]}"
	fails_with "did not answer in time" action=off silence_timeout=0 login_timeout=500ms shell_timeout=500ms
	rm $BMC/hung
	echo 1.5 >$BMC/slow
	fence 0 action=status silence_timeout=1 systems_uri=/redfish/v1/Systems/1
	nft 'add table ip lost; add chain ip lost in { type filter hook input priority 0; }; add rule ip lost in ip daddr 127.0.0.21 drop'
	PCMK_service=pacemaker-fenced fails_with "does not answer on" "${patient[@]}"
}

@test "the password is in no argument and no environment of the helper" {
	run -0 strace -fv -s 200 -e trace=execve fence_bmc <<<"$(printf '%s\n' "${LOGIN[@]}" "${trust[@]}" action=status)"
	[[ $output == *libexec/relevo/redfish* && $output != *w0rd* ]] || fail "$output"
}
