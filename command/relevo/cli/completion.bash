# SPDX-License-Identifier: GPL-2.0-or-later
# Bash completion for relevo. `relevo --completion` prints this after the array _relevo_words, which
# has the subcommands under the key "-", and the options of each subcommand under its name.
# shellcheck shell=bash disable=SC2154,SC2207
_relevo_relevo() {
	local word=${COMP_WORDS[COMP_CWORD]} key=${COMP_WORDS[1]:--}
	[[ $COMP_CWORD != 1 ]] || key=-
	COMPREPLY=($(compgen -W "${_relevo_words[$key]-}" -- "$word"))
	[[ -n ${COMPREPLY[0]} || $COMP_CWORD = 1 ]] || compopt -o default
	[[ ${COMPREPLY[0]} != *= ]] || compopt -o nospace
}
complete -F _relevo_relevo relevo
