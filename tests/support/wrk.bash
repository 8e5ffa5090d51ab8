# SPDX-License-Identifier: GPL-2.0-or-later
# wrk: HTTP load from the lab's client, for as long as a test wants it. Its files are in the client's /var/log.

# wrk counts a timeout only when the late response arrives. So each connection has a thread of its own, and
# one that has had no response in the last seconds counts as stalled.
write_wrk_script() {
	cat >"$STATE/load.lua" <<-'END'
		local threads = {}
		last = 0
		function setup(thread) table.insert(threads, thread) end
		function init(arguments) answers = io.open(arguments[1], "a"); answers:setvbuf("line") end
		function response(status, headers, body) last = os.time(); answers:write(body, "\n") end
		function done(summary)
			local stalled = 0
			for _, thread in ipairs(threads) do
				if os.time() - thread:get("last") > 3 then stalled = stalled + 1 end
			end
			for _, kind in ipairs({"connect", "read", "write", "status", "timeout"}) do
				print("failed " .. kind .. " " .. summary.errors[kind])
			end
			print("failed stalled " .. stalled)
		end
	END
}

# Starts four connections, and waits for their first responses.
begin_load() { # NAME URL [OPTION...]
	write_wrk_script
	: >"$STATE/log/client/$1.answers"
	# shellcheck disable=SC2016 # for the client's shell
	lab run client sh -c 'name=/var/log/$0 url=$1; shift
		setsid wrk -t4 -c4 -d1h --timeout 2s -s /run/lab/load.lua "$@" "$url" -- "$name.answers" >"$name.wrk" 2>&1 &
		echo $! >"$name.pid"' "$@" </dev/null 3>&- || return
	keeps_loading "$1" 8
}

has_answers() { # NAME COUNT
	(($(wc -l <"$STATE/log/client/$1.answers") >= $2))
}

keeps_loading() { # NAME COUNT: waits for so many more responses
	until_true 10 has_answers "$1" $(($(wc -l <"$STATE/log/client/$1.answers") + $2))
}

# Prints the kinds of failure that have occurred, such as "read stalled".
end_load() { # NAME
	local report=$STATE/log/client/$1.wrk
	lab run client kill_and_wait -INT --pid "$(<"$STATE/log/client/$1.pid")" || return
	[ "$(grep -c '^failed ' "$report")" = 6 ] || fail "$(cat "$report")" || return
	awk '$1 == "failed" && $3 != 0 { print $2 }' "$report" | xargs
}
