#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: xen
# night: a lab for each benchmark
# alone: some of its clusters have a token of 100 ms
# minutes: 90
# benchmarks: each benchmark runs once in a short form and reports its figures. No figure is judged.
load ../support/paths.bash

reports() { # BENCHMARK KEY...
	"$TESTS/bench/bench" --short --only "$1" 3>&-
	python3 - "$TESTS/../build/bench/report.json" "${@:2}" <<-'PY'
		import json, sys
		report = json.load(open(sys.argv[1]))
		assert report.pop("ok") and report and all(report[key] >= 0 for key in sys.argv[2:]), report
	PY
}

@test "each benchmark has a test here" {
	python3 -B - "$TESTS/bench" "$BATS_TEST_FILENAME" <<-'PY'
		import re, runpy, sys
		sys.path.insert(0, sys.argv[1])
		bench = runpy.run_path(f"{sys.argv[1]}/bench")
		tested = re.findall(r"(?m)^\treports (\w+)", open(sys.argv[2]).read())
		missing = set(bench["NAMES"]) - {part for name in tested for part in bench["WITH"].get(name, [name])}
		assert not missing, missing
	PY
}

@test "vip" {
	reports vip vip_monitor_speedup
}

@test "domain" {
	reports domain domain_monitor_speedup domain_xen_monitor_speedup
}

@test "balancer" {
	reports balancer balancer_http_outage_s
}

@test "fence" {
	reports fence fence_ipmi_status_speedup fence_bmc_status_cpu_speedup
}

@test "scale" {
	reports scale
}

@test "status" {
	reports status status_cpu_ratio status_growth status_peak_mib
}

@test "failover" {
	reports failover default_vip_s default_vm_s default_qnetd_vip_s default_slow_runs ipaddr2_failover_token1000_s
}

@test "mirror" {
	reports mirror mirror_failover_speedup
}

@test "live_move" {
	reports live_move
}

@test "link" {
	reports link link_writes_per_s_ratio
}

@test "move" {
	reports move
}

@test "move_uml" {
	reports move_uml
}

@test "many" {
	reports many many_floor_ratio many_speedup many_2_cpu_pacemaker_s many_2_transitions
}

@test "resync" {
	reports resync resync_busy_speedup resync_idle_fraction
}

@test "disk" {
	reports disk disk_random_speedup disk_sequential_speedup
}

@test "snapshot" {
	reports snapshot snapshot_scattered_first_written_ratio snapshot_sequential_first_time_ratio
}
