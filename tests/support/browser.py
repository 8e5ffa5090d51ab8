#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""browser: looks at pages with Debian's Chromium, as a person would, and prints what is wrong: words that
are cut, lie over others or are too pale. Each page is drawn for a telephone and a desk, light and dark.
usage: browser.py PICTURES PAGE...       writes PICTURES/PAGE-WIDTH-light.png, ... and one with a site's failure
       browser.py --live URL FILE        a page that refreshes itself; with FILE away its server does not answer"""
from __future__ import annotations

import base64
import json
import os
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Any, Iterator

WIDTHS = {360: 800, 1400: 900}
SECONDS = 60

# Elements with text of their own that are wider than the page, cut, over one another, or too pale (WCAG 2, AA).
COMPLAINTS = r"""(() => {
const found = [], width = document.documentElement.clientWidth;
if (document.documentElement.scrollWidth > width)
	found.push(`the page is ${document.documentElement.scrollWidth} wide`);
const light = colour => colour.slice(0, 3).map(one => one / 255)
	.map(one => one <= 0.03928 ? one / 12.92 : ((one + 0.055) / 1.055) ** 2.4)
	.reduce((sum, one, i) => sum + one * [0.2126, 0.7152, 0.0722][i], 0);
const read = text => (text.match(/[\d.]+/g) || []).map(Number);
const ground = element => {
	for (; element; element = element.parentElement) {
		const colour = read(getComputedStyle(element).backgroundColor);
		if (colour.length === 3 || colour[3] > 0.9)
			return colour;
	}
	return [255, 255, 255];
};
const texts = [...document.querySelectorAll("body *")].filter(one => one.checkVisibility() && !one.closest("script, svg") &&
	[...one.childNodes].some(node => node.nodeType === 3 && node.textContent.trim()));
for (const one of texts) {
	const box = one.getBoundingClientRect(), words = one.textContent.trim().slice(0, 40);
	if (box.right > width + 1 || box.left < -1)
		found.push(`'${words}' leaves the page`);
	if (one.scrollWidth > one.clientWidth + 1 && getComputedStyle(one).display !== "inline" && getComputedStyle(one).overflowX === "visible")
		found.push(`'${words}' is cut`);
	const [a, b] = [light(read(getComputedStyle(one).color)), light(ground(one))].sort((x, y) => y - x);
	if ((a + 0.05) / (b + 0.05) < 4.5 && !one.closest(".old"))
		found.push(`'${words}' is pale: ${((a + 0.05) / (b + 0.05)).toFixed(1)}`);
}
const tiles = [...document.querySelectorAll(".services li, .mirrors li, button")].map(one => one.getBoundingClientRect());
tiles.forEach((one, i) => tiles.slice(i + 1).forEach(other => {
	if (one.left < other.right - 1 && other.left < one.right - 1 && one.top < other.bottom - 1 && other.top < one.bottom - 1)
		found.push("boxes lie over one another");
}));
return [...new Set(found)];
})()"""


class Browser:
    """It is told what to do by a pipe (the DevTools protocol): its descriptors 3 and 4."""

    def __init__(self) -> None:
        folder = self.folder = tempfile.mkdtemp()
        read, self.to = os.pipe()
        self.said, write = os.pipe()
        words = ["chromium", "--headless=new", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage",
                 "--hide-scrollbars", "--no-first-run", "--disable-background-networking", "--disable-component-update",
                 "--no-proxy-server", f"--user-data-dir={folder}", "--remote-debugging-pipe", "about:blank"]
        moved = [os.dup(one) for one in (read, write)]  # away from 3 and 4
        command = f"exec {' '.join(words)} 3<&{moved[0]} 4>&{moved[1]}"
        self.process = subprocess.Popen(["bash", "-c", command], pass_fds=moved, env={**os.environ, "HOME": folder},
                                        stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        for one in (read, write, *moved):
            os.close(one)
        self.answers = self._read()
        self.number, self.session = 0, ""
        target = self.call("Target.createTarget", url="about:blank")["targetId"]
        self.session = self.call("Target.attachToTarget", targetId=target, flatten=True)["sessionId"]

    def _read(self) -> Iterator[dict[str, Any]]:
        rest = b""
        while part := os.read(self.said, 1 << 20):
            *whole, rest = (rest + part).split(b"\0")
            yield from map(json.loads, whole)

    def call(self, method: str, **values: Any) -> dict[str, Any]:
        self.number += 1
        question: dict[str, Any] = {"id": self.number, "method": method, "params": values}
        if self.session:
            question["sessionId"] = self.session
        text = json.dumps(question).encode() + b"\0"
        while text:
            text = text[os.write(self.to, text):]
        for answer in self.answers:
            if answer.get("id") == self.number:
                if "error" in answer:
                    raise RuntimeError(f"{method}: {answer['error']}")
                return answer["result"]
        raise RuntimeError("Chromium has ended")

    def ask(self, expression: str) -> Any:
        answer = self.call("Runtime.evaluate", expression=expression, returnByValue=True, awaitPromise=True)
        if "exceptionDetails" in answer:
            raise RuntimeError(str(answer["exceptionDetails"]))
        return answer["result"].get("value")

    def wait(self, expression: str) -> None:
        end = time.monotonic() + SECONDS
        while not self.ask(expression):
            if time.monotonic() > end:
                raise RuntimeError(f"still not: {expression}")
            time.sleep(0.1)

    def open(self, address: str) -> None:
        self.call("Page.navigate", url=address)
        self.wait(f"document.readyState === 'complete' && location.href === {json.dumps(address)}")

    def look(self, width: int, scheme: str) -> None:
        """All of the page is in the window, so that a picture has it all."""
        for height in (WIDTHS[width], 0):
            self.call("Emulation.setDeviceMetricsOverride", width=width, deviceScaleFactor=1, mobile=False,
                      height=height or self.ask("document.documentElement.scrollHeight"))
        self.call("Emulation.setEmulatedMedia", features=[{"name": "prefers-color-scheme", "value": scheme},
                                                          {"name": "prefers-reduced-motion", "value": "reduce"}])

    def draw(self, path: Path) -> None:
        drawn = self.call("Page.captureScreenshot", format="png")
        path.write_bytes(base64.b64decode(drawn["data"]))

    def end(self) -> None:
        """Its helpers end after it, and write to its folder until then."""
        self.process.terminate()
        self.process.wait()
        while Path(self.folder).exists():
            shutil.rmtree(self.folder, ignore_errors=True)


def fail_site(browser: Browser) -> bool:
    """Touches the first site that can fail; what would move must be seen at another one."""
    browser.ask("document.querySelector('details.if summary')?.click()")
    if not browser.ask("!!document.querySelector('details.if [data-to]')"):
        return False
    browser.wait("!!document.querySelector('.comes')")
    return True


def check(browser: Browser, page: Path, pictures: Path) -> Iterator[str]:
    browser.open(page.resolve().as_uri())
    browser.ask("find('time').dataset.at = Date.now() / 1000 + 600; tellAge()")
    for width in WIDTHS:
        for scheme in ("light", "dark"):
            browser.look(width, scheme)
            browser.draw(pictures / f"{page.stem}-{width}-{scheme}.png")
            yield from (f"{page.stem}, {width} pixels, {scheme}: {one}" for one in browser.ask(COMPLAINTS))
        browser.ask("document.documentElement.style.fontSize = '200%'")
        yield from (f"{page.stem}, {width} pixels, large letters: {one}" for one in browser.ask(COMPLAINTS))
        browser.ask("document.documentElement.style.fontSize = ''")
        browser.look(width, "light")
        if width == max(WIDTHS) and fail_site(browser):
            browser.draw(pictures / f"{page.stem}-{width}-fails.png")
            yield from (f"{page.stem}, a site fails: {one}" for one in browser.ask(COMPLAINTS))


def live(browser: Browser, address: str, away: Path) -> Iterator[str]:
    """It takes newer pages, copies commands, and says when nobody answers any more."""
    browser.open(address)
    first = browser.ask("document.querySelector('time').dataset.at")
    browser.ask("document.querySelector('details.if summary').click()")
    browser.wait(f"document.querySelector('time').dataset.at > {first}")
    if not browser.ask("!!document.querySelector('details.if[open]') && !!document.querySelector('.comes')"):
        yield "what was open is not after a refresh"
    if not browser.ask("document.querySelector('#stale').hidden"):
        yield "a fresh page says that it is old"
    away.unlink()
    browser.wait("fetch(location.href).then(() => false, () => true)")
    browser.ask("Date.now = (now => () => now() + 200000)(Date.now)")
    browser.wait("!document.querySelector('#stale').hidden")
    if "does not answer" not in browser.ask("document.querySelector('#stale').textContent"):
        yield "it does not say that nobody answers"


def main(where: str, *pages: str) -> int:
    browser = Browser()
    try:
        if where == "--live":
            found = list(live(browser, pages[0], Path(pages[1])))
        else:
            Path(where).mkdir(parents=True, exist_ok=True)
            found = [one for page in pages for one in check(browser, Path(page), Path(where))]
    finally:
        browser.end()
    print("\n".join(found))
    return bool(found)


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    sys.exit(main(*sys.argv[1:]))
