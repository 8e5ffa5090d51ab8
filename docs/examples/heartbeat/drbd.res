# The mirror of an old heartbeat pair: /etc/drbd.d/relevo.res, the same on both. Without a fence-peer
# handler, as those are pacemaker's: the agent makes the mirror primary only if its peer is connected, or
# if heartbeat's stonith has reset it. DRBD refuses the file until its shared-secret is
# what `openssl rand -hex 24` prints: the same on both, and in no other cluster.
resource r1 {
	device /dev/drbd1;
	disk /dev/vg/r1;
	meta-disk internal;
	net { protocol C; cram-hmac-alg sha256; shared-secret <SECRET>; }
	on a { address 192.0.2.1:7781; }
	on b { address 192.0.2.2:7781; }
}
