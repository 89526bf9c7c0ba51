#!/usr/bin/env python3
"""Shows every sample problem with the page's own modules in Chromium.

    page_problems.py

Compares the text and the buttons with Tests/Transcripts/page.txt, which `make reference` writes.
Ends with 1 if they differ.
"""

import difflib
import json
import os
import sys

sys.dont_write_bytecode = True
from page_lab import ROOT, chromium  # noqa: E402
from playwright.sync_api import Route  # noqa: E402
from rig.waiting import check  # noqa: E402

PAGE = ROOT / "Sources/Serve/WebServing/page"
TRANSCRIPTS = ROOT / "Tests/Transcripts"
ORIGIN = "http://page.lab.example/"
SHOW = """async (problems) => {
  const { element } = await import('./dom.js');
  const { problemWithGuests } = await import('./parts/problems.js');
  return problems.map((problem) => {
    const vmids = (problem.subjects ?? []).filter((one) => /^\\d+(,|$)/.test(one));
    const guests = vmids.map((one) => ({ vmid: parseInt(one, 10) }));
    const shown = element('div', {}, problemWithGuests(problem, guests, true));
    shown.querySelectorAll('details').forEach((one) => (one.open = true));
    shown.querySelectorAll('button').forEach((one) => one.replaceWith(`[${one.textContent}] `));
    shown.querySelector('thead')?.remove();
    document.body.replaceChildren(shown);
    return shown.innerText;
  });
}"""


def serve(route: Route) -> None:
    if name := route.request.url.removeprefix(ORIGIN):
        route.fulfill(path=PAGE / name)
    else:
        route.fulfill(content_type="text/html", body="<body></body>")


def transcript() -> str:
    with (TRANSCRIPTS / "problems.jsonl").open() as lines:
        problems = [json.loads(line) for line in lines]
    with chromium() as browser:
        page = browser.new_page()
        page.route("**/*", serve)
        page.goto(ORIGIN)
        texts = page.evaluate(SHOW, problems)
    return "\n".join(
        f"== {problem['code']}\n"
        + "".join(f"{line.strip()}\n" for line in text.splitlines() if line.strip())
        for problem, text in zip(problems, texts, strict=True)
    )


if __name__ == "__main__":
    shown, file = transcript(), TRANSCRIPTS / "page.txt"
    if os.environ.get("PIPAM_WRITE_REFERENCE"):
        file.write_text(shown)
    changes = difflib.unified_diff(file.read_text().splitlines(), shown.splitlines(), n=1)
    check("the page shows the problems as page.txt has them", list(changes), [])
