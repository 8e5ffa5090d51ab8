#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# The frame around each step of a plan, and helpers for all scripts.
#
# Every function in this directory is a subshell that runs under `set -e`, and gets its values as
# arguments. A host receives only the functions that a command uses: see ../shell.h.

# MESSAGE
relevo_fail() (
	printf '%s\n' "$1" >&2
	exit 1
)

# NAME: prints the path of one of this host's helpers. It fails if the host's release is too old for it.
relevo_find_helper() (
	command=$(command -v relevo) || command=/usr/sbin/relevo
	for directory in libexec lib; do
		helper=$(realpath -m "${command%/*}/../$directory/relevo/$1")
		[ ! -x "$helper" ] || { printf '%s\n' "$helper" && exit; }
	done
	exit 1
)

# NAME [DETAIL]: begins a part of a reply. See reply_part().
relevo_part() {
	printf '\1%s\n' "$*"
}

# REASON: ends a check that cannot be made. See PLAN_UNCHECKED.
relevo_unchecked() (
	printf '%s\n' "$1" >&2
	exit 77
)

# COMMAND...: runs it silently. If it fails, its output becomes one line of error.
relevo_quietly() (
	output=$("$@" 2>&1 >/dev/null) || relevo_fail "$(printf %s "$output" | sed 's/^error: //' | tr -s '\n\t ' ' ')"
)

# COMMAND...: runs it so that only root can read the files that it creates.
relevo_privately() (
	umask 077
	"$@"
)

# PATH...: fails if one of them exists.
relevo_check_absent() (
	for path; do
		if [ -e "$path" ] || [ -L "$path" ]; then
			relevo_fail "'$path' exists (rename it, or choose another name)"
		fi
	done
)

# PATH...: the same for a path with content. A power failure can leave an empty file.
relevo_check_empty() (
	for path; do
		[ ! -s "$path" ] || relevo_check_absent "$path"
	done
)

# LOCK
relevo_create_lock() (
	umask 077
	[ -d "${1%/*}" ] || mkdir -p "${1%/*}"
	: >>"$1"
)

# PREFIX: removes the locks of a plan's subject.
relevo_remove_locks() (
	rm -f "$1"@*
)

# LOCK
relevo_is_unlocked() (
	[ ! -e "$1" ] || flock -n "$1" true
)

# LOCK: the same, but others may share it.
relevo_can_share_lock() (
	[ ! -e "$1" ] || flock -sn "$1" true
)

# LOCK: like relevo_is_unlocked, for a lock that a step may still hold after its command has ended.
relevo_is_released() (
	relevo_is_unlocked "$1"
	relevo_is_unlocked "$1.step"
)

# SIZE COMMANDS: runs them once all SIZE bytes of standard input have arrived, because a broken
# connection looks like the end of the input. The input may be secret, so it stays in memory.
relevo_run_with_input() (
	received=$(cat && echo .)
	received=${received%.}
	[ "$(printf %s "$received" | wc -c)" -eq "$1" ] || relevo_fail 'the input has arrived incomplete'
	printf %s "$received" 2>/dev/null | eval "$2"
)

# INPUT_SIZE LOCK SKIPPED_STATUS DONE COMMANDS: runs COMMANDS unless DONE succeeds.
# A step can outlive an interrupted run. It holds LOCK, which names its process group, so that the
# next step can end it.
relevo_run_step() (
	input_size=$1
	shift
	relevo_create_lock "$1"
	exec 9<>"$1"
	flock -n 9 || {
		kill -- "-$(cat "$1")" || :
		flock -w 30 9
	}
	echo $$ >"$1"
	if (eval "$3") </dev/null >/dev/null 2>&1; then
		exit "$2"
	fi
	if [ "$input_size" = 0 ]; then
		eval "$4" 9>&-
	else
		relevo_run_with_input "$input_size" "$4" 9>&-
	fi
)

# A step that has happened must not count as failed, so an error is ignored.
relevo_flush_system() (
	sync --file-system /etc /var/lib 2>/dev/null || :
)

# DRAFT FILE: a power cut leaves the old file or the whole draft.
relevo_install_draft() (
	sync --data "$1" || exit
	mv "$1" "$2"
)

# SED_SCRIPT FILE: sed -i would rename a file that it has not flushed, and replace a symbolic link.
relevo_edit_file() (
	file=$(readlink -f -- "$2")
	new=$file.$(uname -n).new
	# cp fails if a host that shares the directory replaces the file at the same moment.
	relevo_await 2 0.1 cp -p "$file" "$new" || exit
	sed "$1" "$file" >"$new" || exit
	relevo_install_draft "$new" "$file"
)

# FILE: stores standard input.
relevo_write_file() (
	cat >"$1"
)

# FILE: the same, for root's eyes only.
relevo_write_private() (
	umask 077
	cat >"$1"
)

# FILE: replaces it atomically. The hosts may share its directory.
relevo_replace_private() (
	new=$1.$(uname -n).new
	relevo_write_private "$new"
	relevo_install_draft "$new" "$1"
)

# FILE: removes it, and what an interrupted relevo_replace_private has left.
relevo_remove_replaced() (
	rm -f "$1" "$1.$(uname -n).new"
)

# PATH NEW_PATH: something that is at the new path already gets a numbered name.
relevo_rename_if_present() (
	[ ! -e "$1" ] || mv -T --backup=numbered "$1" "$2" || [ ! -e "$1" ]
)

# HOST DIRECTORY PATH...: copies those of the paths that exist, with their owners, which scp drops.
relevo_copy_existing() (
	host=$1 directory=$2 archive=$(mktemp -p /run)
	trap 'rm -f "$archive"' EXIT
	shift 2
	for path; do
		[ -e "$path" ] || continue
		tar --create --dereference --file="$archive" --directory="${path%/*}" "${path##*/}"
		# shellcheck disable=SC2029 # the directory is a constant
		ssh "$host" tar --extract --overwrite --keep-directory-symlink --file=- --directory="$directory" <"$archive"
	done
)

# SECONDS INTERVAL COMMAND...: repeats the command until it succeeds, or fails after SECONDS.
relevo_await() (
	end=$(($(cut -d. -f1 /proc/uptime) + $1)) interval=$2
	shift 2
	until "$@"; do
		[ "$(cut -d. -f1 /proc/uptime)" -lt "$end" ] || exit 1
		sleep "$interval"
	done
)
