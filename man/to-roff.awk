# SPDX-License-Identifier: GPL-2.0-or-later
# to-roff: turns a Markdown file of this directory into a manual page, or into notes for a generated one.
# usage: awk -v version=VERSION -f to-roff.awk NOTES.md [PAGE]
# With a PAGE, the notes go before its examples, and their title is left out. It knows headings, paragraphs,
# lists, tables, blocks of code, `code` and **emphasis**, but no links.

function put(line) { notes = notes line "\n" }

function escape(text) {
	gsub(/\\/, "\\e", text)
	return text ~ /^[.']/ ? "\\&" text : text
}

# Code may continue on the next line, so in_code and in_bold outlast a call.
function inline(text,    count, part, i, out) {
	count = split(escape(text), part, "`")
	for (i = 1; i <= count; i++) {
		if (i > 1)
			out = out ((in_code = !in_code) || in_bold ? "\\fB" : "\\fR")
		if (in_code)
			gsub(/-/, "\\-", part[i])
		while (!in_code && sub(/\*\*/, in_bold ? "\\fR" : "\\fB", part[i]))
			in_bold = !in_bold
		out = out part[i]
	}
	return out
}

function trim(text) {
	gsub(/^ +| +$/, "", text)
	return text
}

# The first cell is the tag. With more than two columns, each other cell gets its heading.
function put_row(    count, cell, i) {
	count = split($0, cell, "|")
	if (!in_table++) {
		for (i = 2; i < count; i++)
			heading[i] = trim(cell[i])
	} else if ($0 !~ /^\|---/) {
		put(".TP\n" inline(trim(cell[2])))
		for (i = 3; i < count; i++)
			if (trim(cell[i]) != "")
				put(inline((count > 4 ? heading[i] ": " : "") trim(cell[i])) "\n.br")
	}
}

FNR != NR && /^\.SH EXAMPLES/ { printf "%s", notes; notes = "" }
FNR != NR { print; next }
/^```/ {
	put((in_block = !in_block) ? ".PP\n.RS\n.nf" : ".fi\n.RE")
	next
}
in_block { put(escape($0)); next }
/^$/ { in_text = in_table = 0; next }
/^# / {
	if (ARGC == 2)
		put(".TH " toupper($2) " 8 \"\" \"relevo " version "\" \"System administration\"")
	next
}
/^## / { put(".SH " toupper(substr($0, 4))); in_text = 0; next }
/^### / { put(".SS " inline(substr($0, 5))); in_text = 0; next }
/^\|/ { put_row(); next }
/^- / { put(".IP \\(bu 2\n" inline(substr($0, 3))); in_text = 1; next }
/^[0-9]+\. / { put(".IP " $1 " 4\n" inline(substr($0, length($1) + 2))); in_text = 1; next }
{ put((in_text++ ? "" : ".PP\n") inline(trim($0))) }
END { printf "%s", notes }
