# SPDX-License-Identifier: GPL-2.0-or-later
"""junit: a run's results as JUnit XML, with a testsuite for each job."""
from __future__ import annotations

import os
import re
import xml.etree.ElementTree as ElementTree
from collections import Counter
from pathlib import Path

from results import FAILED, NOT_RUN, Case
from tally import Report

NOT_IN_XML = re.compile("[^\t\n\x20-\ud7ff\ue000-\ufffd\U00010000-\U0010ffff]")  # such as a terminal's escapes


def _text(text: str) -> str:
    return NOT_IN_XML.sub("\ufffd", text)


def _counts(cases: list[Case], seconds: float) -> dict[str, str]:
    states = [case.state for case in cases]
    return {"tests": str(len(cases)), "failures": str(states.count(FAILED)), "errors": "0",
            "skipped": str(states.count(NOT_RUN)), "time": f"{seconds:.3f}"}


def write(path: Path, reports: list[Report], seconds: float) -> None:
    root = ElementTree.Element("testsuites", _counts([case for report in reports for case in report.cases], seconds))
    del root.attrib["skipped"]  # the schema of Jenkins has it only for a testsuite
    for report in reports:
        suite = ElementTree.SubElement(root, "testsuite", _counts(report.cases, report.seconds), name=report.job.name)
        properties = ElementTree.SubElement(suite, "properties")
        ElementTree.SubElement(properties, "property", name="kind", value=report.job.kind)
        seen: Counter[tuple[str, str]] = Counter()
        for case in report.cases:
            seen[case.group, case.name] += 1
            count = seen[case.group, case.name]  # readers merge cases of one name
            name = (case.name or case.group) + (f" ({count})" if count > 1 else "")
            element = ElementTree.SubElement(suite, "testcase", classname=case.group, name=_text(name),
                                             time=f"{case.seconds:.3f}")
            if case.state == FAILED:
                message = _text(f"logs: {report.evidence}")
                ElementTree.SubElement(element, "failure", message=message).text = _text(case.output)
            elif case.state == NOT_RUN:
                ElementTree.SubElement(element, "skipped", message=_text(case.output.strip()))
    ElementTree.indent(root)
    path.parent.mkdir(parents=True, exist_ok=True)
    fresh = path.with_suffix(f".{os.getpid()}")
    ElementTree.ElementTree(root).write(fresh, encoding="utf-8", xml_declaration=True)
    fresh.replace(path)
