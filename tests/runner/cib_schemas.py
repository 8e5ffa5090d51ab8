# SPDX-License-Identifier: GPL-2.0-or-later
"""cib_schemas: Pacemaker's installed CIB schemas, each rewritten as one equivalent RELAX NG grammar.

libxml2 parses and compiles a file again for each <externalRef> to it, which is half of the CPU time of a
Pacemaker tool on a CIB file. Here each file becomes a <define>, and each <externalRef> a <ref> to it.
"""
from __future__ import annotations

import functools
import xml.etree.ElementTree as xml
from pathlib import Path

INSTALLED = Path("/usr/share/pacemaker")
NAMESPACE = "http://relaxng.org/ns/structure/1.0"
RNG = f"{{{NAMESPACE}}}"


@functools.lru_cache(maxsize=None)
def _parse(name: str) -> xml.Element:
    root = xml.parse(INSTALLED / name).getroot()
    _inherit_library(root, "")
    return root


def _inherit_library(node: xml.Element, library: str) -> None:
    library = node.attrib.pop("datatypeLibrary", library)
    if node.tag in (RNG + "data", RNG + "value"):
        node.set("datatypeLibrary", library)
    for child in node:
        _inherit_library(child, library)


def _components(grammar: xml.Element) -> list[xml.Element]:
    """Its <start> and <define> elements, with those of included files unless it overrides them."""
    found = []
    for child in grammar:
        if child.tag == RNG + "include":
            own = _components(child)
            names = {one.get("name") for one in own}
            found += own + [one for one in _components(_parse(child.attrib["href"])) if one.get("name") not in names]
        elif child.tag.startswith(RNG):
            found.append(child)
    return found


class _Schema:
    def __init__(self, name: str) -> None:
        self.root = xml.Element(RNG + "grammar")
        self.scopes: dict[xml.Element, str] = {}
        xml.SubElement(self.root, RNG + "start").append(self.convert(_parse(name), "", ""))

    def convert(self, node: xml.Element, scope: str, parent: str) -> xml.Element:
        """A copy of the pattern in which the name of each definition begins with that of its grammar."""
        if node.tag == RNG + "externalRef":
            return self.convert(_parse(node.attrib["href"]), scope, parent)
        if node.tag == RNG + "grammar":
            return xml.Element(RNG + "ref", name=self.add_grammar(node, scope) + ".")
        if node.tag in (RNG + "ref", RNG + "parentRef"):
            return xml.Element(RNG + "ref", name=f"{scope if node.tag == RNG + 'ref' else parent}.{node.get('name')}")
        result = xml.Element(node.tag, node.attrib)
        result.text = node.text
        result.extend([self.convert(child, scope, parent) for child in node if child.tag.startswith(RNG)])
        return result

    def add_grammar(self, grammar: xml.Element, parent: str) -> str:
        if grammar not in self.scopes:
            scope = self.scopes[grammar] = f"g{len(self.scopes)}"
            for component in _components(grammar):
                define = self.convert(component, scope, parent)
                define.tag = RNG + "define"
                define.set("name", f"{scope}.{component.get('name', '')}")
                self.root.append(define)
        return self.scopes[grammar]


@functools.lru_cache(maxsize=None)
def _flatten(name: str) -> bytes:
    xml.register_namespace("", NAMESPACE)
    return xml.tostring(_Schema(name).root)


def write(directory: Path) -> None:
    """Makes a directory for PCMK_schema_directory. Older schemas and all other files are links."""
    directory.mkdir()
    directory.chmod(0o755)
    for path in INSTALLED.iterdir():
        if path.match("pacemaker-[3-9].*.rng"):
            (directory / path.name).write_bytes(_flatten(path.name))
            (directory / path.name).chmod(0o644)
        else:
            (directory / path.name).symlink_to(path)
