# SPDX-License-Identifier: GPL-2.0-or-later
# redfish: simulated BMCs with Redfish for suites in a throw-away node. redfish_bmc.py lists their files.

# Writes a new key with a self-signed certificate.
new_bmc_key() { # DIRECTORY ADDRESS
	openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=bmc -days 2 \
		-addext "subjectAltName=IP:$2" -keyout "$1/key.pem" -out "$1/certificate.pem" 2>/dev/null
	cat "$1/certificate.pem" >>"$1/key.pem"
}

# As curl's manual computes it.
bmc_pin() { # DIRECTORY
	echo "sha256//$(openssl pkey -in "$1/key.pem" -pubout -outform der | openssl dgst -sha256 -binary | base64)"
}

start_redfish() { # DIRECTORY ADDRESS
	mkdir -p "$1"
	new_bmc_key "$1" "$2"
	python3 -BS "${BASH_SOURCE[0]%/*}/redfish_bmc.py" "$2" 443 "$1" >>"$1/out" 2>&1 </dev/null 3>&- &
	echo $! >"$1/pid"
	disown
	for _ in {1..600}; do
		[ ! -e "$1/ready" ] || return 0
		sleep 0.05
	done
	return 1
}

stop_redfish() { # DIRECTORY
	kill "$(cat "$1/pid")"
}

# Removes the faults and the records, and gives the system power.
reset_redfish() { # DIRECTORY
	find "$1" -type f ! -name '*.pem' ! -name pid -delete
	touch "$1"/{requests,resets}
	echo On >"$1/power"
}
