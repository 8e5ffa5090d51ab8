# DRBD resources for active/active. Install as /etc/drbd.d/relevo.res at both sites. While the peer is
# unreachable, the fence-peer handler decides which node may write. Do not allow two primaries here: the
# VM's agent enables dual-primary mode during a live migration.
# Replace the shared-secret with the output of `openssl rand -hex 24`; DRBD refuses the placeholder. Use
# the same secret on both nodes, and in no other cluster.
# With ping-int and the timeouts, DRBD detects a lost peer within 6 s instead of 20 s. Without c-min-rate,
# a resync is very slow while the VM uses the disk.
resource r1 {
	device /dev/drbd1;
	disk /dev/vg/r1;
	meta-disk internal;
	options { on-no-data-accessible suspend-io; }
	net { protocol C; ping-int 2; ping-timeout 20; timeout 15; ko-count 28; max-buffers 32000; verify-alg sha256; cram-hmac-alg sha256; shared-secret <SECRET>; }
	disk { fencing resource-and-stonith; resync-rate 100M; c-fill-target 3M; c-min-rate 20M; c-max-rate 500M; }
	handlers {
		fence-peer "/usr/lib/drbd/mirror-fence-peer fence-peer";
		unfence-peer "/usr/lib/drbd/mirror-fence-peer unfence-peer";
		before-resync-target "/usr/lib/drbd/mirror-fence-peer before-resync-target || true";
	}
	on a { address 192.0.2.1:7781; }
	on b { address 192.0.2.2:7781; }
}
resource r2 {
	device /dev/drbd2;
	disk /dev/vg/r2;
	meta-disk internal;
	options { on-no-data-accessible suspend-io; }
	net { protocol C; ping-int 2; ping-timeout 20; timeout 15; ko-count 28; max-buffers 32000; verify-alg sha256; cram-hmac-alg sha256; shared-secret <SECRET>; }
	disk { fencing resource-and-stonith; resync-rate 100M; c-fill-target 3M; c-min-rate 20M; c-max-rate 500M; }
	handlers {
		fence-peer "/usr/lib/drbd/mirror-fence-peer fence-peer";
		unfence-peer "/usr/lib/drbd/mirror-fence-peer unfence-peer";
		before-resync-target "/usr/lib/drbd/mirror-fence-peer before-resync-target || true";
	}
	on a { address 192.0.2.1:7782; }
	on b { address 192.0.2.2:7782; }
}
resource r3 {
	device /dev/drbd3;
	disk /dev/vg/r3;
	meta-disk internal;
	options { on-no-data-accessible suspend-io; }
	net { protocol C; ping-int 2; ping-timeout 20; timeout 15; ko-count 28; max-buffers 32000; verify-alg sha256; cram-hmac-alg sha256; shared-secret <SECRET>; }
	disk { fencing resource-and-stonith; resync-rate 100M; c-fill-target 3M; c-min-rate 20M; c-max-rate 500M; }
	handlers {
		fence-peer "/usr/lib/drbd/mirror-fence-peer fence-peer";
		unfence-peer "/usr/lib/drbd/mirror-fence-peer unfence-peer";
		before-resync-target "/usr/lib/drbd/mirror-fence-peer before-resync-target || true";
	}
	on a { address 192.0.2.1:7783; }
	on b { address 192.0.2.2:7783; }
}
resource r4 {
	device /dev/drbd4;
	disk /dev/vg/r4;
	meta-disk internal;
	options { on-no-data-accessible suspend-io; }
	net { protocol C; ping-int 2; ping-timeout 20; timeout 15; ko-count 28; max-buffers 32000; verify-alg sha256; cram-hmac-alg sha256; shared-secret <SECRET>; }
	disk { fencing resource-and-stonith; resync-rate 100M; c-fill-target 3M; c-min-rate 20M; c-max-rate 500M; }
	handlers {
		fence-peer "/usr/lib/drbd/mirror-fence-peer fence-peer";
		unfence-peer "/usr/lib/drbd/mirror-fence-peer unfence-peer";
		before-resync-target "/usr/lib/drbd/mirror-fence-peer before-resync-target || true";
	}
	on a { address 192.0.2.1:7784; }
	on b { address 192.0.2.2:7784; }
}
