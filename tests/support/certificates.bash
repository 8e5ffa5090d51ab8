# SPDX-License-Identifier: GPL-2.0-or-later
# certificates: TLS certificates with any period of validity, which in OpenSSL 3.0 only the command ca can issue.

# Prints a self-signed certificate. The days count from now, and may be negative.
dated_certificate() { # KEY-FILE FIRST-DAY LAST-DAY
	local work
	work=$(mktemp -d -p "$BATS_TEST_TMPDIR")
	touch "$work/index"
	printf '%s\n' '[ca]' default_ca=own '[own]' "database=$work/index" "new_certs_dir=$work" "serial=$work/serial" \
		default_md=sha256 policy=names '[names]' commonName=optional >"$work/config"
	openssl req -new -key "$1" -subj /CN=www -out "$work/request"
	openssl ca -batch -notext -selfsign -rand_serial -config "$work/config" -keyfile "$1" -in "$work/request" \
		-startdate "$(date -ud "$2 days" +%Y%m%d%H%M%SZ)" -enddate "$(date -ud "$3 days" +%Y%m%d%H%M%SZ)" 2>/dev/null
}
