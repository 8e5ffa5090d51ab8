#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# serve: relevo serve, and what change, add and remove do with a service (offline-services.bash). The suite
# serve-cluster has a running cluster.
# shellcheck disable=SC2030,SC2031 # run sets the output for each caller
load ../support/offline-services.bash
load ../support/interrupt.bash
load ../support/certificates.bash

WWW=(www --address=192.0.2.100/24 '--to=web*:80')
FILE=/etc/relevo/www.cfg

@test "a service gets its resources and the same file on each host, and a repeated command does nothing" {
	with_hosts 2 web1=192.0.2.151 db=192.0.2.160 web2=2001:db8::152
	relevo serve "${WWW[@]}" --yes
	[ "$(servers)" = 'web1=192.0.2.151:80 web2=[2001:db8::152]:80' ]
	grep -x '.max-spread-checks 1ms' $FILE
	cmp kvm-0[12]/www.cfg
	[ "$(in_cib '//*[@id="www-ip1"]//*[@name="resource-stickiness"]/@value')" = 200 ]
	[ "$(in_cib '//tag[@id="www"]/*/@id')" = 'www-balancers www-ip1' ]
	[ "$(hosts_of www-ip1), $(hosts_of www-balancers)" = 'kvm-01 kvm-02, kvm-01 kvm-02' ]
	before=$(snapshot)
	run -0 relevo serve "${WWW[@]}"
	[ "$output" = 'www: nothing to do' ]
	[ "$(snapshot)" = "$before" ]
}

@test "a host that was off when a service was created stays noted until the service has it" {
	local backends
	with_hosts 2 web1=192.0.2.151
	for backends in '--to=web*:80' ''; do
		set_offline kvm-02
		relevo serve www --address=192.0.2.100/24 ${backends:+"$backends"} --yes
		[ "$(hosts_of www-ip1) $(in_cib '//*[@name="relevo-service-www.absent"]/@value')" = 'kvm-01 kvm-02' ]
		set_online kvm-02
		relevo serve www --yes
		[ "$(hosts_of www-ip1)" = 'kvm-01 kvm-02' ]
		run -1 grep www.absent cib.xml
		relevo remove www --yes
	done
}

@test "a file that relevo did not write is neither overwritten nor deleted" {
	with_hosts 2
	make_certificate own
	echo global >kvm-02/www.cfg
	changes_nothing "did not write '$FILE' on 'kvm-02'" serve "${WWW[@]}"
	mv kvm-02/www.cfg mine.cfg
	cp own.pem kvm-02/www.pem
	changes_nothing "did not write '/etc/relevo/www.pem' on 'kvm-02'" serve "${WWW[@]}" --certificate=own.pem
	relevo serve "${WWW[@]}" --yes
	cp mine.cfg kvm-02/www.cfg
	relevo remove www --yes
	cmp mine.cfg kvm-02/www.cfg
	cmp own.pem kvm-02/www.pem
	[ ! -e $FILE ]
	run -1 grep www cib.xml
}

@test "a host that a service leaves keeps the files if the hosts share /etc/relevo" {
	with_hosts 2
	rmdir kvm-02
	ln -s /etc/relevo kvm-02
	export ETC_TYPE=nfs
	make_certificate one
	relevo serve "${WWW[@]}" --certificate=one.pem --yes
	run -0 relevo change www hosts=kvm-01 --yes
	[[ -e $FILE && -e /etc/relevo/www.pem ]]
	has "$output" "$FILE stays on kvm-02"
	relevo remove www --yes
	[ -z "$(ls kvm-01/)" ]
}

@test "a host that a service leaves does not rename an edited file that it exports by NFS" {
	with_hosts 2
	relevo serve "${WWW[@]}" --yes
	sed -i 's/^\tbalance .*/\tbalance first/' kvm-02/www.cfg
	mkdir -p /var/lib/nfs
	echo '/etc/relevo 192.0.2.1(rw)' >/var/lib/nfs/etab
	run relevo change www hosts=kvm-01 --yes
	rm /var/lib/nfs/etab
	[ "$status" = 0 ] || fail "$output"
	has "$output" "$FILE stays on kvm-02"
	[ "$(ls kvm-02)" = www.cfg ]
}

@test "additions on one host reach all hosts, and outlive a change and the removal" {
	with_hosts 2 web1=192.0.2.151
	relevo serve "${WWW[@]}" --yes
	sed -i 's/^# relevo end frontend/&\n\tmaxconn 77/' kvm-02/www.cfg
	relevo change www port=81 --yes
	cmp kvm-0[12]/www.cfg
	grep -A1 'end frontend' $FILE | grep 'maxconn 77'
	sed -i 's/^\tbalance .*/\tbalance first/' kvm-02/www.cfg
	changes_nothing "on 'kvm-02' was edited" change www port=82
	relevo remove www --yes
	grep 'maxconn 77' $FILE.replaced
	grep 'balance first' kvm-02/www.cfg.replaced
}

# bats test_tags=night
@test "a backend keeps its last address without DNS, and a section that would take the servers is refused" {
	with_hosts 2 web1
	echo '192.0.2.151 web1' >>/etc/hosts
	relevo serve "${WWW[@]}" --yes
	grep -x '.server web1 web1:80 init-addr libc,192.0.2.151 tcp-ut 30s' $FILE
	grep -v web1 /etc/hosts >hosts
	cat hosts >/etc/hosts
	run -0 relevo serve www
	has "$output" 'nothing to do'
	sed -i 's/^# relevo end backend/&\nlisten stats\n\tbind :8404/' $FILE
	changes_nothing "'listen stats' in '$FILE' on 'kvm-01' separates" serve www
	sed -i '/^listen stats/,+1d; s/^# relevo end defaults/&\ndefaults\n\tmode tcp/' $FILE
	changes_nothing "'defaults' in '$FILE' on 'kvm-01' discards" serve www
}

@test "a file that changes while the user is asked is not overwritten" {
	with_hosts 2
	# The lock is tested between the plan and its first step.
	stand_in flock "[ -e $WORK/kvm-02/www.cfg ] || echo global >$WORK/kvm-02/www.cfg; exec /usr/bin/flock \"\$@\""
	mkdir -p /run/relevo
	touch /run/relevo/plan-www@kvm-01.step
	run -2 relevo serve "${WWW[@]}" --yes
	has "$output" "a file has changed on 'kvm-02'"
	[ "$(cat kvm-02/www.cfg)" = global ]
}

@test "a plan is refused if a VM, a service or a service's settings have changed before it has its lock" {
	local state edit
	with_hosts 2 web1=192.0.2.151
	relevo serve "${WWW[@]}" --yes
	cp cib.xml read.xml
	cp $FILE before.cfg
	state=$(in_cib '//crm_config/*[nvpair[contains(@name,"www.state")]]/@id')
	mkdir -p /run/relevo
	touch /run/relevo/plan-www@kvm-01.step
	for edit in "s|<resources>|&<primitive id='web2' class='ocf' provider='relevo' type='domain'/>|" \
		"s|<crm_config>|&<cluster_property_set id='${state/www/mail}'/>|" \
		's|www.state" value="|&0|'; do
		sed "$edit" read.xml >changed.xml
		cp read.xml cib.xml
		stand_in flock "cp $WORK/changed.xml $WORK/cib.xml; exec /usr/bin/flock \"\$@\""
		run -2 relevo change www port=81 to=+192.0.2.160:80 --yes
		has "$output" 'nothing was done' 'its services or VMs'
		cmp before.cfg $FILE
	done
}

@test "a change does not stop or delete what is still in use" {
	with_hosts 2 web1=192.0.2.151
	make_certificate one
	relevo serve "${WWW[@]}" --certificate=one.pem --yes
	changes_nothing 'nothing would be left' change www 'to=-web*:80' to=+web1:80
	printf 'frontend mine\n\tbind :8443 ssl crt /etc/relevo/www.pem\n' >>$FILE
	changes_nothing 'which would be deleted' change www certificate=- port=80
	cibadmin --create --scope constraints --xml-text '<rsc_location id="relevo-drain-home-www-ip1" rsc="www-ip1" node="kvm-02" score="0"/>'
	cibadmin --create --scope constraints --xml-text '<rsc_location id="relevo-drain-away-web1" rsc="web1" node="kvm-01" score="1"/>'
	changes_nothing 'relevo drain kvm-02 --end' remove www
	changes_nothing "'192.0.2.100' stays: it is the only service" change www address=192.0.2.101/24
	cibadmin --delete-all --force --xpath "//rsc_location[starts-with(@id,'relevo-drain-')]"
	cibadmin --create --scope constraints --xml-text '<rsc_colocation id="mine" rsc="web1" with-rsc="www-ip1" score="INFINITY"/>'
	changes_nothing "'web1' would stop together with 'www-ip1'" remove www
	crm_attribute --node kvm-02 --name standby --update on
	changes_nothing "'www' would stop" change www hosts=kvm-02
	crm_attribute --name maintenance-mode --update true
	changes_nothing 'the cluster is in maintenance' change www hosts=kvm-01
	cibadmin --delete --xml-text '<tag id="www"/>'
	changes_nothing "'www-balancer' is not in the tag 'www'" remove www
}

# bats test_tags=night
@test "what is unmanaged only gets new files, a stopped service is pointed out, and an address may need a VM" {
	with_hosts 2 web1=192.0.2.151
	relevo serve "${WWW[@]}" --yes
	crm_attribute --node kvm-02 --name maintenance --update true
	changes_nothing 'kvm-02 is in maintenance' change www hosts=kvm-01
	crm_attribute --node kvm-02 --name maintenance --delete
	crm_resource --resource www-balancers --meta --set-parameter is-managed --parameter-value false
	changes_nothing 'www-balancer is in maintenance or unmanaged' remove www
	relevo change www port=81 --yes
	crm_resource --resource www-balancers --meta --delete-parameter is-managed
	crm_resource --resource www-ip1 --meta --set-parameter target-role --parameter-value Stopped
	run -0 relevo serve www
	has "$output" 'www-ip1 stays stopped'
	cibadmin --create --scope constraints --xml-text '<rsc_order id="mine" first="www-ip1" then="web1"/>'
	changes_nothing "'web1' would stop" change www address=192.0.2.101/24
	relevo change www to=- --yes
	cibadmin --replace --scope constraints --xml-text \
		'<constraints><rsc_colocation id="mine" rsc="www-ip1" with-rsc="web1" score="INFINITY"/></constraints>'
	relevo remove www --yes
}

# bats test_tags=night
@test "a replaced host gets the file and a new start, and a file from the past is pointed out" {
	with_hosts 2 web1=192.0.2.151
	relevo serve "${WWW[@]}" --yes
	echo '# mine' >>$FILE
	rm kvm-02/www.cfg
	plan serve www
	# A cleanup of all operations would make a running balancer look stopped, and restart the addresses.
	[ "$(grep -e --cleanup -e fail-count plan | xargs)" = \
		'crm_resource --quiet --cleanup --resource www-balancer --node kvm-02 --operation start --interval 0' ]
	relevo serve www --yes
	set_offline kvm-02
	relevo remove www --yes
	set_online kvm-02
	run -0 relevo serve "${WWW[@]}" --hosts=kvm-02 --yes
	has "$output" 'additions in an earlier'
	set_offline kvm-02
	run -0 relevo change www hosts=kvm-01 --yes
	has "$output" 'missing or outdated'
}

# bats test_tags=night
@test "different additions on two hosts, and additions that HAProxy refuses, change nothing" {
	with_hosts 2
	relevo serve "${WWW[@]}" --yes
	echo '# one' >>kvm-01/www.cfg
	echo 'nonsense' >>kvm-02/www.cfg
	changes_nothing 'different additions' serve www
	cp kvm-02/www.cfg kvm-01/www.cfg
	changes_nothing "$FILE:$(wc -l <$FILE)" serve www
}

# bats test_tags=night
@test "bad input gets one line, and changes nothing" {
	with_hosts 2 web1=192.0.2.151
	make_certificate one
	make_certificate other
	openssl pkey -in one.key -aes128 -passout pass:word -out locked.key
	dated_certificate one.key -91 -1 >expired.crt
	dated_certificate one.key 1 91 >early.crt
	while IFS='|' read -r words options; do
		read -ra options <<<"$options"
		changes_nothing "$words" serve "${options[@]}" </dev/null
	done <<-'END'
		needs an address|www
		lacks the length|www --address=192.0.2.100
		there is a VM|web1 --address=192.0.2.100/24
		cannot be the name|../www --address=192.0.2.100/24
		'web1' has the address|www --address=192.0.2.151/24
		this host has 192.0.2.2|www --address=192.0.2.2/24
		has no network|www --address=198.51.100.1/24
		has no port|www --address=192.0.2.100/24 --to=web1
		different ports|www --address=192.0.2.100/24 --to=a:80,b:81
		its own address|www --address=192.0.2.100/24 --to=192.0.2.100:80
		does not resolve|www --address=192.0.2.100/24 --to=web.invalid:80
		is for a balancer|www --address=192.0.2.100/24 --sticky
		needs HTTP|www --address=192.0.2.100/24 --to=web1:80 --tcp --cookie
		not the path|www --address=192.0.2.100/24 --to=web1:80 --check=/a'b
		no node 'x'|www --address=192.0.2.100/24 --hosts=x
		no host|www --address=192.0.2.100/24 --zone=dmz
		cannot be a home|www --address=192.0.2.100/24 --hosts=kvm-01 --home=kvm-02
		lacks the certificate or its key|www --address=192.0.2.100/24 --to=web1:80 --certificate=one.crt
		is encrypted|www --address=192.0.2.100/24 --to=web1:80 --certificate=one.crt,locked.key
		fits none|www --address=192.0.2.100/24 --to=web1:80 --certificate=one.pem,other.key
		is a URL|www --address=192.0.2.100/24 --to=http://192.0.2.7:80
		expired on|www --address=192.0.2.100/24 --to=web1:80 --certificate=one.key,expired.crt
		is not valid before|www --address=192.0.2.100/24 --to=web1:80 --certificate=early.crt,one.key
		HAProxy refuses|www --address=192.0.2.100/24 --to=web1:80 --certificate=one.crt,other.key
	END
	relevo serve "${WWW[@]}" --yes
	changes_nothing "another value for 'tcp'" serve "${WWW[@]}" --tcp
	changes_nothing "'www' has the address" serve shop --address=192.0.2.100/24
	changes_nothing 'not a valid change' change www memory=1G
	changes_nothing 'not in the list' change www address=-192.0.2.101
	changes_nothing 'nothing would be left' change www address=-192.0.2.100
	changes_nothing "there is a service 'www'" add www --image=system.qcow2 --folder="$WORK/shared"
	changes_nothing "'www' has the address" change web1 address=192.0.2.100
	run relevo add twin --image=system.qcow2 --folder="$WORK/shared" --address=192.0.2.151/24 --print
	has "$output" "warning: 'web1'"
	crm_attribute --name relevo-service-www.version --update 2
	changes_nothing "version '2'" change www port=81
}

# bats test_tags=night
@test "the key is only in files that root alone can read, and a new host gets it too" {
	with_hosts 3
	make_certificate one
	make_certificate two
	plan serve "${WWW[@]}" --certificate=one.pem
	run -1 grep -F "$(sed -n 2p one.key)" plan said
	relevo serve "${WWW[@]}" --certificate=one.pem --hosts=kvm-01,kvm-02 --yes
	grep 'bind 192.0.2.100:443 transparent ssl' $FILE
	sed '1s/^/\xef\xbb\xbf/; s/$/\r/' two.crt | head -c -2 >windows.crt
	relevo change www certificate=windows.crt,two.key --yes
	relevo change www hosts=+kvm-03,-kvm-01 --yes
	[ "$(sed 1d kvm-03/www.pem)" = "$(cat two.pem)" ]
	[ "$(/usr/bin/stat -c %a kvm-03/www.pem)" = 600 ]
	[ "$(in_cib '//*[@name="relevo-service-www.expires"]/@value')" = "$(date +%s -d "$(openssl x509 -noout -enddate -in two.crt | cut -d= -f2)")" ]
	[ -z "$(ls kvm-01/)" ]
	run -1 grep -F "$(sed -n 2p two.key)" cib.xml
	relevo change www certificate=- port=80 --yes
	[ "$(ls kvm-03)" = www.cfg ]
	run -1 grep www.expires cib.xml
}

# bats test_tags=night
@test "addresses are spread over sites, and a service moves to the directors" {
	with_hosts 3
	for host in kvm-01 kvm-02; do
		crm_attribute --node $host --name site --update north
	done
	relevo serve www --address=192.0.2.101/24,192.0.2.102/24 --to='web*:80' --sticky --pin --yes
	relevo serve shop --address=192.0.2.103/24 --to='web*:80' --sticky --yes
	[ "$(in_cib '//rsc_location[contains(@id,"-home")]/@node')" = 'kvm-01 kvm-03' ]
	[ "$(grep -h 'peer kvm-03' kvm-01/{www,shop}.cfg | xargs)" = 'peer kvm-03 192.0.2.3:10240 peer kvm-03 192.0.2.3:10241' ]
	[ "$(in_cib '//nvpair[@name="cpus"]/@value')" = auto ]
	[ "$(in_cib '//nvpair[@name="nic"]/@value')" = 192.0.2.101 ]
	crm_resource --resource www-ip1 --set-parameter arp_targets --parameter-value gateway
	crm_attribute --node kvm-02 --name role --update balancer
	relevo serve www --yes
	[ "$(hosts_of www-ip2) $(hosts_of www-balancers)" = 'kvm-02 kvm-02' ]
	[ ! -e $FILE ]
	relevo change www to=- address=-192.0.2.102 --yes
	[ "$(in_cib '//tag[@id="www"]/*/@id') $(in_cib '//nvpair[@name="arp_targets"]/@value')" = 'www-ip1 gateway' ]
	[ "$(ls kvm-02)" = shop.cfg ]
}

@test "a host that is off is left out by a change, keeps its home, and gets the present files when it is back" {
	with_hosts 2 web1=192.0.2.151
	make_certificate www
	relevo serve "${WWW[@]}" --address=192.0.2.101/24 --certificate=www.pem --yes
	set_offline kvm-02
	run -0 relevo change www certificate=www.pem
	[ "$output" = 'www: nothing to do' ]
	make_certificate www
	run -0 relevo change www certificate=www.pem check=/ --yes
	has "$output" 'kvm-02 is left out'
	has "$output" 'HTTP GET /'
	[ "$(hosts_of www-balancers) $(hosts_of www-ip2)" = 'kvm-01 kvm-01' ]
	set_online kvm-02
	relevo serve www --yes
	diff -r kvm-0[12]/
	[ "$(hosts_of www-balancers), $(in_cib '//rsc_location[contains(@id,"-home")]/@node')" = 'kvm-01 kvm-02, kvm-01 kvm-02' ]
}

# bats test_tags=night
@test "add and remove go on without a host that is off, also if the user has named it" {
	with_hosts 3
	relevo serve "${WWW[@]}" --hosts=kvm-01,kvm-03 --sticky --yes
	set_offline kvm-03
	add_web 1 --hosts=kvm-01,kvm-02 --yes
	[ "$(servers) $(hosts_of www-balancers)" = 'web1=192.0.2.151:80 kvm-01' ]
	set_online kvm-03
	relevo serve www --yes
	cmp kvm-0[13]/www.cfg
	set_offline kvm-03
	relevo remove web1 --yes
	[ "$(servers)$(hosts_of www-balancers)" = kvm-01 ]
}

# Does what the cluster would do on kvm-01, and starts backends that answer with their port.
start_balancer() {
	ip address add 192.0.2.100/32 dev lo
	printf '%s\n' global 'maxconn 50' defaults 'mode http' 'timeout client 9s' 'timeout tarpit 2500' 'frontend all' \
		'bind 127.0.0.7:9001-9002' 'http-request deny if { path /secret } || { path /half } { dst_port 9002 }' \
		'http-request tarpit deny_status 200 if { path /slow }' \
		'http-request return content-type text/plain lf-string "%[dst_port]%[req.hdr(x-mine)]\n"' >backends.cfg
	haproxy -D -p "$WORK/backends.pid" -f backends.cfg 2>/dev/null 3>&-
	balancer start 3>&-
}

balancer() { # ACTION
	OCF_RESOURCE_INSTANCE=www-balancer /usr/lib/ocf/resource.d/relevo/balancer "$1" config=$FILE
}

teardown() {
	[ -e "$WORK/backends.pid" ] || return 0
	balancer stop
	kill "$(<"$WORK/backends.pid")"
	ip address del 192.0.2.100/32 dev lo
}

ask() { # PORT: the answers to four requests
	curl -sSm 9 --noproxy '*' "http://192.0.2.100:$1/?[1-4]" | xargs
}

is_rolled_back() { # REASON VERB ARGUMENT...
	local before
	before=$(snapshot)
	run -1 relevo "${@:2}" --yes
	[[ $output == *"$1"*'all changes were rolled back' ]] || fail "$output" || return
	[ "$(snapshot)" = "$before" ]
}

@test "each port reaches its own backends, and a change that leaves a port without any is rolled back" {
	with_hosts 2
	relevo serve www --address=192.0.2.100/24 --hosts=kvm-01 --port=9001,9002 --to=127.0.0.7:9001,127.0.0.7:9002 --yes
	grep 'on-marked-down shutdown-sessions' $FILE
	start_balancer
	sed -i 's/^# relevo end backend/&\n\thttp-request set-header X-Mine -mine/' $FILE
	relevo serve www --yes
	[ "$(ask 9001), $(ask 9002)" = '9001-mine 9001-mine 9001-mine 9001-mine, 9002-mine 9002-mine 9002-mine 9002-mine' ]
	is_rolled_back 'www-servers:9002 would be up; 127.0.0.7:9002: Layer7 wrong status, HTTP code 403' change www check=/half
	sed -i 's/^# relevo end backend/&\n\toption httpchk GET \/secret/' $FILE
	is_rolled_back 'HTTP code 403' serve www
	[ "$(ask 9001)" = '9001-mine 9001-mine 9001-mine 9001-mine' ]
	changes_nothing 'would reach the backends of another port' change www port=+9003
	changes_nothing 'another port' serve db --address=192.0.2.101/24 --tcp --port=3306,3307 --to=192.0.2.7:6446,192.0.2.8:6447
}

# bats test_tags=night
@test "the user's rules come before the choice by port" {
	with_hosts 2
	relevo serve www --address=192.0.2.100/24 --hosts=kvm-01 --port=9001,9002 --to=127.0.0.7:9001,127.0.0.7:9002 --yes
	start_balancer
	sed -i 's/^# relevo end frontend/&\n\tacl all path \/\n\tuse_backend mine if all\nbackend mine\n\tserver s 127.0.0.7:9001/' $FILE
	relevo serve www --yes
	[ "$(ask 9002)" = '9001 9001 9001 9001' ]
}

# bats test_tags=night
@test "the check of a web server cuts no request, and connections to a dead backend end although HAProxy was reloaded" {
	with_hosts 2
	relevo serve www --address=192.0.2.100/24 --hosts=kvm-01 --tcp --to=127.0.0.7:9001 --check=/ --yes
	grep shutdown-sessions $FILE
	relevo change www tcp=no --yes
	run -1 grep shutdown-sessions $FILE
	relevo change www tcp=yes --yes
	start_balancer
	exec 5<>/dev/tcp/192.0.2.100/9001 6<>/dev/tcp/192.0.2.100/9001
	relevo change www check=- --yes 5>&- 6>&-
	nft 'add table ip dead; add chain ip dead in { type filter hook input priority 0; }
		add rule ip dead in ip daddr 127.0.0.7 drop; add rule ip dead in ip saddr 127.0.0.7 drop'
	echo request >&5
	run timeout 40 cat <&5
	local busy=$status
	run timeout 10 cat <&6
	nft delete table ip dead
	[[ $busy != 124 && $status != 124 ]]
}

# bats test_tags=night
@test "a slow page passes the check, wrong backends are rolled back, and the last VM can be removed" {
	with_hosts 2
	relevo serve "${WWW[@]}" --port=80 --sticky --yes
	relevo add web1 --image=system.qcow2 --folder="$WORK/shared" --address=192.0.2.151/24 --yes
	relevo change www to='web*:9001' --yes
	relevo change web1 address=127.0.0.7 --yes
	start_balancer
	is_rolled_back 'Layer4 connection problem' change www to=127.0.0.7:9003
	is_rolled_back 'no server in www-servers would be up' change www 'to=none*:9001'
	is_rolled_back 'Layer4 connection problem' change web1 address=127.0.0.8
	relevo change www check=/slow sticky=no --yes
	relevo remove web1 --yes
	[ -z "$(servers)" ]
}

# bats test_tags=night
@test "an older release's file with one pool for two ports gets a pool for each, although one port is dead" {
	with_hosts 2
	relevo serve www --address=192.0.2.100/24 --hosts=kvm-01 --port=9001,9003 --to=127.0.0.7:9001,127.0.0.7:9003 --yes
	sed -i '/use_backend\|timeout check\|on-marked-down/d; /^backend www-servers:/,/^$/d; s/^\(# relevo begin [a-z]*\) .*/\1/
		s/^# relevo end servers/\tserver 127.0.0.7:9003 127.0.0.7:9003\n&/' $FILE
	start_balancer
	until_true 10 eval 'OCF_CHECK_LEVEL=10 balancer monitor 2>&1 | grep -q 9003'
	relevo serve www --yes
	grep -x 'backend www-servers:9003' $FILE
}

# bats test_tags=night
@test "a host that leaves loses the keys" {
	with_hosts 3
	make_certificate one
	make_certificate two
	relevo serve "${WWW[@]}" --certificate=one.pem,two.pem --yes
	printf 'totem {\nversion: 2\ncluster_name: office\n}\nquorum {\nprovider: corosync_votequorum\n}\nnodelist {\n%s\n}\n' \
		"$(printf 'node {\nname: kvm-0%s\nnodeid: %s\nring0_addr: 192.0.2.%s\n}\n' 1 1 1 2 2 2 3 3 3)" >/etc/corosync/corosync.conf
	cibadmin --create --scope resources --xml-text '<primitive id="fence" class="stonith" type="fence_socket"/>'
	stand_in fence_socket :
	stand_in votes 'echo ok 3 2 1:1:kvm-01 2:1:kvm-02 3:1:kvm-03'
	stand_in crm_simulate "CIB_file=$WORK/cib.xml exec /usr/sbin/crm_simulate \"\$@\""
	mount --bind bin/votes /usr/libexec/relevo/votes
	run plan leave kvm-03
	umount -l /usr/libexec/relevo/votes
	rm /etc/corosync/corosync.conf
	[ "$(awk '/^# on / { host = $3 } /^relevo_unless_shared relevo_remove_certificates / { print host, $3 }' plan)" = 'kvm-03 /etc/relevo/www.pem' ]
	cat "$TESTS"/../command/relevo/remote/scripts/{step,facts,balancer}.sh >library.sh
	ETC_TYPE=nfs run -0 sh -ec '. ./library.sh; relevo_unless_shared relevo_remove_certificates /etc/relevo/www.pem'
	has "$output" 'other hosts may share it'
	[[ -e kvm-01/www.pem && -e kvm-01/www.certs/01.pem ]]
	sh -ec '. ./library.sh; relevo_unless_shared relevo_remove_certificates /etc/relevo/www.pem'
	[ "$(ls kvm-01/)" = www.cfg ]
}

# bats test_tags=night
@test "ports that would be mixed are refused, unless an older release has stored them, and 256 backends fit" {
	with_hosts 2
	changes_nothing 'another port' serve www --address=192.0.2.100/24 --tcp --port=80,443 --to=192.0.2.7:8080,192.0.2.7:8443
	run -0 relevo serve www --address=192.0.2.100/24 --port=80,9000 --to=192.0.2.7:8080,192.0.2.8:9000 --print
	has "$output" 'warning: clients of port 80,9000 reach all backends'
	relevo serve www --address=192.0.2.100/24 --tcp --port=25,143 --to=192.0.2.7:25,192.0.2.7:143 --yes
	changes_nothing 'another port' change www to=-192.0.2.7:143
	changes_nothing 'another port' change www port=-143
	crm_attribute --name relevo-service-www.port --update 25,143,587
	run -0 relevo change www sticky=yes --yes
	has "$output" 'warning: clients of port 25,143,587 reach all backends'
	relevo serve many --address=192.0.2.101/24 --to="$(seq -s, -f '[2001:db8:aaaa:bbbb::%g]:8080' 256)" --yes
	[ "$(grep -c '^.server ' kvm-02/many.cfg)" = 256 ]
}

issue() { # FILE ISSUER [NAME...]: without names, a CA
	local names=${*:3} options=()
	[ -z "$2" ] || options+=(-CA "$2.crt" -CAkey "$2.key")
	[ -z "$names" ] || options+=(-addext basicConstraints=CA:FALSE -addext "subjectAltName=DNS:${names// /,DNS:}")
	# shellcheck disable=SC2086 # several options
	openssl req -x509 ${KEY--newkey ec -pkeyopt ec_paramgen_curve:prime256v1} -nodes -days "${DAYS-90}" -subj "/CN=${1%-again}" \
		-keyout "$1.key" -out "$1.crt" "${options[@]}" 2>/dev/null
	cat "$1.crt" ${2:+"$2.crt"} "$1.key" >"$1.pem"
}

subject_for() { # NAME
	curl -sSvm 9 --noproxy '*' --cacert root.crt --resolve "$1:443:192.0.2.100" "https://$1/" 2>&1 | sed -n 's/.*subject: CN=//p'
}

@test "a renewal replaces the certificate of its names, and is refused if it loses a name or its chain" {
	with_hosts 2
	issue root ''
	issue middle root
	issue staging ''
	issue www middle www.example.org example.org
	issue shop middle shop.example.org
	DAYS=30 issue shop2 middle shop.example.org
	issue short middle www.example.org
	issue test staging www.example.org example.org
	run -0 relevo serve www --address=192.0.2.100/24 --hosts=kvm-01 --to=127.0.0.7:9001 --certificate=root.crt,middle.crt,www.crt,www.key --yes
	has "$output" "for www.example.org, example.org, is issued by 'CN=middle', and expires on 20"
	has "$output" "warning: its chain ends at 'CN=root'"
	changes_nothing 'no certificate for www.example.org, example.org' change www certificate=shop.pem
	changes_nothing 'no certificate for example.org' change www certificate=short.pem
	changes_nothing "ends at 'CN=middle'" change www certificate=www.crt,www.key
	changes_nothing "ends at 'CN=staging'" change www certificate=test.pem
	issue middle-again root
	changes_nothing 'did not sign' change www certificate=www.crt,middle-again.crt,www.key
	relevo change www certificate=+shop.pem --yes
	start_balancer
	run -0 relevo change www certificate=shop2.pem --yes
	[[ $output != *warning* ]]
	[ "$(subject_for example.org) $(subject_for shop.example.org)" = 'www shop2' ]
	[ "$(in_cib '//*[@name="relevo-service-www.expiring"]/@value')" = shop.example.org ]
}

# bats test_tags=night
@test "several certificates reach a new host, are rolled back and removed, and a deliberate change is possible" {
	with_hosts 2
	issue root ''
	issue public ''
	issue mail root mail.example.org
	issue www root www.example.org example.org
	issue shop root shop.example.org
	issue short root www.example.org
	issue any public '*.example.org'
	relevo serve "${WWW[@]}" --hosts=kvm-01 --certificate=www.key,shop.pem --certificate=www.crt --yes
	changes_nothing 'renews none' change www certificate=mail.pem
	changes_nothing "no certificate has the name 'x'" change www certificate=-x
	changes_nothing "lacks the key of 'CN=mail'" change www certificate=www.pem,shop.pem,mail.crt
	relevo change www hosts=- --yes
	diff -r kvm-0[12]/
	[ "$(/usr/bin/stat -c %a kvm-02/www.certs/01.pem)" = 600 ]
	BROKEN=www-ip2 is_rolled_back '' change www certificate=-www.example.org,example.org address=+192.0.2.101/24
	changes_nothing 'no certificate for www.example.org' change www certificate=-example.org
	relevo change www certificate=-example.org certificate=short.pem --yes
	[ "$(sed 1d kvm-02/www.pem kvm-02/www.certs/01.pem | grep -v '^#')" = "$(cat short.pem shop.pem)" ]
	relevo change www certificate=-www.example.org --yes
	changes_nothing 'would have 0 certificates' change www certificate=-shop.example.org
	changes_nothing 'clients would refuse' change www certificate=any.pem
	SSL_CERT_FILE=$PWD/public.crt relevo change www certificate=any.pem --yes
	relevo change www certificate=- certificate=www.pem,mail.pem --yes
	relevo remove www --yes
	[ -z "$(ls kvm-01/)$(ls kvm-02)" ]
}

# bats test_tags=night
@test "an added certificate cannot take a working name without its chain, and a hidden wildcard is named" {
	with_hosts 2
	issue root ''
	issue middle root
	issue any middle '*.org.test'
	issue shop middle shop.org.test
	issue wider middle '*.org.test' org.test
	export SSL_CERT_FILE=$PWD/root.crt
	relevo serve "${WWW[@]}" --hosts=kvm-01 --certificate=any.pem --yes
	changes_nothing 'clients would refuse' change www certificate=+shop.crt,shop.key
	relevo change www certificate=-shop.org.test certificate=+shop.crt,shop.key --print >/dev/null
	relevo change www certificate=+shop.pem --yes
	run -0 relevo change www certificate=wider.pem --yes
	has "$output" 'shop.org.test keeps its own certificate'
	issue private ''
	issue intranet private intranet.org.test
	issue renewed private intranet.org.test
	relevo change www certificate=-intranet.org.test certificate=+intranet.pem --yes
	relevo change www certificate=renewed.pem --yes
}

has_certificates() { # NAME...: in this order
	[ "$(for file in kvm-01/www.pem kvm-01/www.certs/*; do
		[ ! -e "$file" ] || openssl x509 -noout -subject -nameopt RFC2253 -in "$file"
	done | sed 's/.*=//' | xargs)" = "$*" ]
}

# bats test_tags=night
@test "a renewal finds its place by key type and exact names, and is neither hidden nor given a broken chain" {
	with_hosts 2
	issue root ''
	issue middle root
	issue other ''
	KEY='-newkey rsa:2048' issue rsa middle www.test
	issue ec middle www.test
	KEY='-newkey ec -pkeyopt ec_paramgen_curve:secp384r1' issue larger middle www.test
	issue any middle '*.org.test'
	issue three middle {a,b,c}.org.test
	issue apex middle '*.org.test' org.test
	issue more middle www.test shop.test
	issue overlap middle c.org.test d.org.test
	issue moved other www.test
	KEY='-key ec.key' issue twin middle twin.test
	export SSL_CERT_FILE=$PWD/root.crt
	relevo serve "${WWW[@]}" --hosts=kvm-01 --certificate=rsa.pem,ec.pem,any.pem,three.pem,twin.crt --yes
	has_certificates rsa ec twin any three
	relevo change www certificate=larger.pem,apex.pem --yes
	has_certificates rsa larger twin apex three
	relevo change www certificate=+more.pem --yes
	has_certificates rsa more twin apex three
	changes_nothing 'would hide names' change www certificate=+overlap.pem
	changes_nothing "ends at 'CN=middle'" change www certificate=-shop.test certificate=ec.crt,ec.key
	openssl req -new -key middle.key -subj /CN=middle |
		openssl x509 -req -CA root.crt -CAkey root.key -days -1 -extfile <(echo basicConstraints=CA:TRUE) -out expired.crt
	changes_nothing 'is expired' change www certificate=more.crt,expired.crt,more.key
	relevo change www certificate=-www.test,shop.test certificate=moved.pem --yes
	has_certificates moved twin apex three
}

# bats test_tags=night
@test "an edit that HAProxy refuses is blamed on the host that has it" {
	with_hosts 2
	relevo serve "${WWW[@]}" --yes
	echo nonsense >>kvm-02/www.cfg
	changes_nothing "refuses the configuration on 'kvm-02'" serve www
}

# bats test_tags=night
@test "a service that does not start, and a change that fails, are rolled back" {
	with_hosts 2 web1=192.0.2.151
	make_certificate one
	before=$(snapshot)
	BROKEN=www-ip1 run -1 relevo serve "${WWW[@]}" --certificate=one.pem --yes
	has "$output" 'all changes were rolled back'
	[ "$(snapshot)" = "$before" ]
	relevo serve "${WWW[@]}" --yes
	before=$(snapshot)
	BROKEN=www-ip2 run -1 relevo change www address=+192.0.2.101/24 sticky=yes --yes
	[ "$(snapshot)" = "$before" ]
}

# bats test_tags=night
@test "a VM without a known address is listed by name, with a warning, until the user states it" {
	with_hosts 2 web1
	run -0 relevo serve "${WWW[@]}" --yes
	has "$output" 'relevo change web1 address='
	[ "$(servers)" = web1=web1:80 ]
	echo '192.0.2.152 web1' >>/etc/hosts
	plan serve www
	grep '^relevo_reload_balancer ' plan
	relevo change web1 address=192.0.2.151 --yes
	[ "$(servers kvm-02)" = web1=192.0.2.151:80 ]
	run -0 relevo change www to=web1:443 --print
	has "$output" 'plain HTTP on a port 443'
}

add_web() { # NUMBER [OPTION...]
	relevo add "web$1" --image=system.qcow2 --folder="$WORK/shared" --address="192.0.2.15$1/24" "${@:2}"
}

# bats test_tags=night
@test "add waits for another command and keeps its backend, and remove takes a VM out before it stops" {
	with_hosts 2
	relevo serve "${WWW[@]}" --yes
	add_web 1 --print | grep 'server web1 192.0.2.151:80'
	# The CIB file has no lock, so the other command is a VM that appears while add waits.
	exec 7>/run/relevo/plan-.services@kvm-02
	flock 7
	add_web 1 --yes >said 2>&1 7>&- 3>&- &
	until_true 20 grep -q 'waiting for another relevo command' said
	cibadmin --create --scope resources --xml-text '<primitive id="web9" class="ocf" provider="relevo" type="domain"/>'
	exec 7>&-
	wait $!
	[ "$(servers kvm-02)" = 'web1=192.0.2.151:80 web9=web9:80' ]
	plan remove web1
	[ "$(grep -oE '^(relevo_reload_balancer |relevo_await_requests |crm_resource.*Stopped)' plan | cut -d' ' -f1 | xargs)" = \
		'relevo_reload_balancer relevo_await_requests crm_resource' ]
	relevo remove web1 --yes
	[ "$(servers kvm-02)" = web9=web9:80 ]
}

# bats test_tags=night
@test "a VM stays if it cannot become a backend, and a repeated add makes it one" {
	with_hosts 2
	relevo serve "${WWW[@]}" --yes
	cp kvm-02/www.cfg good.cfg
	echo nonsense >>kvm-02/www.cfg
	run -1 add_web 1 --yes
	has "$output" 'not yet a backend of www'
	[ "$(in_cib '//primitive[@type="domain"]/@id')" = web1 ]
	cp good.cfg kvm-02/www.cfg
	add_web 1 --yes
	[ "$(servers)" = web1=192.0.2.151:80 ]
	run -2 add_web 1 --yes
}

make_backup() { # NAME
	mkdir backup
	qemu-img create -q -f qcow2 backup/vda.qcow2 8M
	qemu-io -c 'write -q -P 7 0 1M' backup/vda.qcow2
	domain "$1" "<disk type='file'><driver type='qcow2'/><source file='/lost/disk'/><target dev='vda'/></disk>" \
		"<uuid>$(</proc/sys/kernel/random/uuid)</uuid>" >backup/guest.xml
	(cd backup && sha256sum guest.xml vda.qcow2 >SHA256SUMS)
}

# bats test_tags=night
@test "a restored VM becomes a backend" {
	with_hosts 2
	relevo serve "${WWW[@]}" --yes
	make_backup web1
	relevo restore backup --folder="$WORK/shared" --address=192.0.2.151/24 --stopped </dev/null
	[ "$(servers kvm-02)" = web1=192.0.2.151:80 ]
}

# bats test_tags=night
@test "a restore gives a VM its data although it cannot become a backend" {
	with_hosts 2
	relevo serve "${WWW[@]}" --yes
	make_backup web1
	cp kvm-02/www.cfg good.cfg
	echo nonsense >>kvm-02/www.cfg
	run -1 relevo restore backup --folder="$WORK/shared" --address=192.0.2.151/24 --stopped --yes
	has "$output" 'not yet a backend of www'
	qemu-img compare backup/vda.qcow2 shared/web1*
	run -1 grep -E 'relevo-(unfinished|incomplete)-' cib.xml
	cp good.cfg kvm-02/www.cfg
	relevo serve www --yes
	[ "$(servers)" = web1=192.0.2.151:80 ]
}

# bats test_tags=night
@test "serve, change and remove are completed after a kill at each step" {
	with_hosts 2 web1=192.0.2.151
	make_certificate one
	empty=$(snapshot)
	interrupt_each_step 'serve www --address=192.0.2.100/24 --to=web1:80 --sticky --certificate=one.pem' 8
	run -0 relevo serve www
	[ "$output" = 'www: nothing to do' ]
	interrupt_each_step 'change www address=+192.0.2.101/24,-192.0.2.100 hosts=kvm-02' 8
	[ "$(in_cib '//nvpair[@name="ip"]/@value') $(hosts_of www-balancers)" = '192.0.2.101 kvm-02' ]
	[ -z "$(ls kvm-01/)" ]
	interrupt_each_step 'remove www' 5
	[ "$(snapshot)" = "$empty" ]
}

# bats test_tags=night
@test "a signal at any step rolls a change back" {
	with_hosts 2 web1=192.0.2.151
	relevo serve "${WWW[@]}" --yes
	SIGNAL=TERM interrupt_each_step 'change www address=+192.0.2.101/24 port=81' 5
	[ "$(grep -c ':81 transparent' kvm-02/www.cfg)" = 2 ]
}
