# The DRBD resource of a Heartbeat pair. Install as /etc/drbd.d/relevo.res on both nodes. No fence-peer
# handler is set, because the handlers need Pacemaker. The agent promotes the resource only if the peer is
# connected or has been reset by Heartbeat's STONITH.
# Replace the shared-secret with the output of `openssl rand -hex 24`; DRBD refuses the placeholder. Use
# the same secret on both nodes, and in no other cluster.
resource r1 {
	device /dev/drbd1;
	disk /dev/vg/r1;
	meta-disk internal;
	net { protocol C; cram-hmac-alg sha256; shared-secret <SECRET>; }
	on a { address 192.0.2.1:7781; }
	on b { address 192.0.2.2:7781; }
}
