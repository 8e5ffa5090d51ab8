#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# Prepares a host for the VMs of its zone.

# Reports the hypervisor, what is set up for VMs, and the definitions whose paths are on standard input.
relevo_pool_facts() (
	relevo_hypervisor_facts
	relevo_part hypervisor
	command -v libvirtd || command -v xl || :
	relevo_part certificate
	ls /etc/pki/libvirt/servercert.pem 2>/dev/null || :
	relevo_part seeds
	ls /var/lib/libvirt/images/*-seed.iso 2>/dev/null || :
	number=0
	while IFS= read -r file; do
		if [ -f "$file" ]; then
			relevo_part "checksum-$number"
			sha256sum "$file"
			relevo_part "definition-$number"
			cat "$file"
		fi
		number=$((number + 1))
	done
)

# LOCK...: no command holds one of these, and the files still have the checksums on standard input.
relevo_check_held_vms() (
	for lock; do
		name=${lock##*/plan-}
		if ! relevo_is_unlocked "$lock" || ! relevo_is_unlocked "$lock.step"; then
			relevo_fail "another relevo command is changing '${name%@*}' (wait for it)"
		fi
	done
	changed=$(LC_ALL=C sha256sum --check --quiet 2>/dev/null | sed -n '1s/: FAILED.*//p')
	[ -z "$changed" ] || relevo_fail "'$changed' was written or deleted after this command had read it (repeat the command)"
)

# PATH: prints the directory that gets the mark for a disk, or for a directory of a VM.
relevo_disk_directory() (
	path=$(realpath -e "$1" 2>/dev/null) || exit
	[ -d "$path" ] || path=${path%/*}
	printf '%s\n' "$path/"
)

# Prints the directories of the disks on standard input, each once.
relevo_disk_directories() (
	while IFS= read -r disk; do
		relevo_disk_directory "$disk" || :
	done | sort -u
)

# DIRECTORY COMMAND...: an NFS server may let only the directory's owner write, and not root.
relevo_write_in() (
	directory=$1
	shift
	"$@" || setpriv --reuid="$(stat -c %u "$directory")" --regid="$(stat -c %g "$directory")" --clear-groups "$@"
)

# MARK: creates it beside the disks on standard input. A mark that fails keeps the new hosts out.
relevo_mark_disks() (
	relevo_disk_directories | while IFS= read -r directory; do
		said=$(relevo_write_in "$directory" mkdir "$directory$1" 2>&1) && continue
		said=$(printf '%s\n' "$said" | sed -n '1s/.*: //p')
		echo "warning: $(uname -n) cannot leave a mark in '$directory' for the new hosts: $said (make it writable)"
	done
)

# PREFIX: deletes the marks beside the disks on standard input, also those of an interrupted run.
relevo_unmark_disks() (
	relevo_disk_directories | while IFS= read -r directory; do
		for mark in "$directory$1"*; do
			[ ! -d "$mark" ] || relevo_write_in "$directory" rmdir "$mark" 2>/dev/null || :
		done
	done
)

# Prints the path of the file with the marks that this host has seen.
relevo_seen_marks() (
	echo "/run/relevo/join-marks@$(uname -n)"
)

# Records which marks this host sees. Standard input has lines "MARK DISK". An NFS client may cache a
# directory for a minute, so it waits as relevo_await_shared_file does, but once for all of them.
relevo_await_marks() (
	marks=$(while IFS=' ' read -r mark disk; do
		! directory=$(relevo_disk_directory "$disk") || printf '%s\n' "$directory$mark"
	done | sort -u)
	for _ in $(seq 70); do
		printf '%s\n' "$marks" | while IFS= read -r mark; do
			[ -n "$mark" ] || continue
			ls -f "${mark%/*}/" >/dev/null 2>&1 || :
			[ -d "$mark" ] || [ "$(relevo_classify_file_system "${mark%/*}/")" != shared ] || exit 1
		done && break
		sleep 1
	done
	umask 077
	mkdir -p /run/relevo
	printf '%s\n' "$marks" | while IFS= read -r mark; do
		[ ! -d "$mark" ] || printf '%s\n' "$mark"
	done >"$(relevo_seen_marks)"
)

# MARK DISK: only the mark is proof. The type of the file system just explains why it is missing.
relevo_check_marked_disk() (
	if directory=$(relevo_disk_directory "$2") && grep -qsxF "$directory$1" "$(relevo_seen_marks)"; then exit 0; fi
	relevo_reach_file shared "$2" || exit
	relevo_fail "it does not see the mark of the VM's hosts in '$directory', so that may be a copy (mount the same export)"
)

# SOURCE TARGET ARCHIVE: stores the files whose paths are on standard input in an archive on TARGET.
# An empty SOURCE is this host. The files may contain passwords.
relevo_send_files() (
	pack='tar --create --file=- --dereference --absolute-names --verbatim-files-from --files-from=-'
	file=$(mktemp -p /run)
	trap 'rm -f "$file"' EXIT
	# shellcheck disable=SC2029 # the commands and the archive's path are constants
	if [ -z "$1" ]; then $pack; else ssh -- "$1" "$pack"; fi >"$file"
	# shellcheck disable=SC2029
	ssh -- "$2" "umask 077; mkdir -p ${3%/*}; cat >$3" <"$file"
)

# ARCHIVE...: installs their files. A file with other content may be that of another VM, and is kept.
relevo_install_files() (
	directory=$(mktemp -d -p /run)
	trap 'rm -rf "$directory"' EXIT
	for archive; do
		tar --extract --file="$archive" --directory="$directory" 2>/dev/null
		rm "$archive"
	done
	cd "$directory" || exit
	find . -type f | while IFS= read -r new; do
		file=${new#.}
		! cmp -s "$new" "$file" || continue
		if [ -e "$file" ]; then
			cp -pL --backup=numbered "$file" "$file.replaced"
			echo "$file was different on $(uname -n), and is kept there as $file.replaced"
		fi
		[ -d "${file%/*}" ] || mkdir -p "${file%/*}"
		cp -p "$new" "$file"
	done
	find . -type f -printf '/%h\0' | sort -zu | xargs -0r sync --file-system
)

# HOST: lets resources run on this host if it meets their requirements, and names the others. For each
# resource, standard input has lines "KIND WORD REST": its requirements, and then "allow ID CONSTRAINTS",
# which may follow "lift - ID" with a ban or vacancy to delete. A common requirement is checked once.
relevo_admit_host() (
	met='' reason='' ban='' bans='' constraints='' newline='
'
	while IFS=' ' read -r kind word rest; do
		case $kind in
		lift) ban="|//constraints//*[@id='$rest']" ;;
		allow)
			if [ -z "$reason" ]; then
				constraints=$constraints$rest bans=$bans$ban
			else
				printf "warning: '%s' cannot run on '%s': %s; after the repair: relevo join %s\n" "$word" "$1" "$reason" "$1"
			fi
			reason='' ban=''
			;;
		*)
			[ -z "$reason" ] || continue
			case $met in *"$newline$kind $word $rest$newline"*) continue ;; esac
			check=relevo_check_need
			[ "$kind" != activation ] || check=relevo_enable_shared_volumes
			if said=$($check "$kind" "$word" "$rest" 2>&1 >/dev/null </dev/null) ||
				[ "$?$kind" = 77uefi ]; then # the trial of the definition decides then
				[ "$kind" = definition ] || met="$met$newline$kind $word $rest$newline"
			else
				reason=${said##*"$newline"}
				reason=${reason:-the check of its $kind fails}
			fi
			;;
		esac
	done
	printf %s "$met" | sed -n 's/^\(shared\|marked\) [^ ]* //p' | relevo_warn_of_mounts "warning: on $1: "
	[ -z "$constraints" ] || relevo_cib_add_constraints "$constraints"
	[ -z "$bans" ] || relevo_cib_delete "${bans#|}"
)
