#!/usr/bin/env python3
"""Shows every sample problem with the page's own modules in Chromium.

    page_problems.py

Compares the text and the buttons with Tests/Transcripts/page.txt, which `make reference` writes.
Presses each Copy button at a phone's width. Ends with 1 if a check fails.
"""

import difflib
import json
import os
import sys

sys.dont_write_bytecode = True
from page_lab import ROOT, chromium  # noqa: E402
from playwright.sync_api import Page, Route, expect  # noqa: E402
from rig.waiting import check  # noqa: E402

PAGE = ROOT / "Sources/Serve/WebServing/page"
TRANSCRIPTS = ROOT / "Tests/Transcripts"
ORIGIN = "https://page.lab.example/"
SHOW = """async (problems) => {
  const { element, line } = await import('./dom.js');
  const { problemWithGuests } = await import('./parts/problems.js');
  return problems.map((problem) => {
    const vmids = (problem.subjects ?? []).filter((one) => /^\\d+(,|$)/.test(one));
    const guests = vmids.map((one) => ({ vmid: parseInt(one, 10) }));
    const shown = element('div', {}, problemWithGuests(problem, guests, true));
    shown.querySelectorAll('details').forEach((one) => (one.open = true));
    shown.querySelectorAll('.command').forEach((box) => {
      const lines = [...box.querySelectorAll('code')].map((one) => line(`$ ${one.textContent} `));
      lines.at(-1).append(box.querySelector('button'));
      box.replaceChildren(...lines);
    });
    shown.querySelectorAll('button').forEach((one) => one.replaceWith(`[${one.textContent}] `));
    shown.querySelector('thead')?.remove();
    document.body.replaceChildren(shown);
    return shown.innerText;
  });
}"""
# For each problem: what its Copy buttons copy, and whether it fits the window.
COPY = """async (problems) => {
  const { element } = await import('./dom.js');
  const { problemNote } = await import('./parts/problems.js');
  return problems.map((problem) => {
    const copied = [];
    navigator.clipboard.writeText = async (text) => copied.push(text);
    const shown = element('main', {}, problemNote(problem, false));
    shown.querySelectorAll('details').forEach((one) => (one.open = true));
    document.body.replaceChildren(shown, element('div', { class: 'toast' }));
    shown.querySelectorAll('button').forEach((one) => one.click());
    return [copied, document.documentElement.scrollWidth <= innerWidth];
  });
}"""
IN_DIALOG = """async (problem) => {
  const { ask } = await import('./dialog.js');
  const { problemNote } = await import('./parts/problems.js');
  ask(problem.title, problemNote(problem, false), []);
  document.querySelectorAll('dialog details').forEach((one) => (one.open = true));
}"""


def serve(route: Route) -> None:
    if name := route.request.url.removeprefix(ORIGIN):
        route.fulfill(path=PAGE / name)
    else:
        route.fulfill(content_type="text/html", body="<body></body>")


def transcript(page: Page, problems: list[dict]) -> str:
    texts = page.evaluate(SHOW, problems)
    return "\n".join(
        f"== {problem['code']}\n"
        + "".join(f"{line.strip()}\n" for line in text.splitlines() if line.strip())
        for problem, text in zip(problems, texts, strict=True)
    )


def commands_of(problem: dict) -> set[str]:
    """The commands of its remedies and details. A chain with && counts as one."""
    told = problem.get("explanations", [])
    steps = [step for one in told for remedy in one.get("remedies", []) for step in remedy["steps"]]
    text = "".join(
        part["text"] if "command" in part or part["text"].strip() in ("&&", "") else "\n"
        for step in steps + [one["details"] for one in told if "details" in one]
        for part in (*step["parts"], {"text": "."})
    )
    return {line.strip() for line in text.splitlines()} - {""}


def copying(page: Page, problems: list[dict]) -> None:
    page.set_viewport_size({"width": 320, "height": 640})
    for sheet in ("page.css", "views.css"):
        page.add_style_tag(url=ORIGIN + sheet)
    results = list(zip(problems, page.evaluate(COPY, problems), strict=True))
    wrong = [(one["code"], got) for one, (got, _) in results if set(got) != commands_of(one)]
    check("a button copies each command, and a chain whole", wrong, [])
    check("each fits a phone", [one["code"] for one, (_, fits) in results if not fits], [])
    page.evaluate(IN_DIALOG, next(one for one in problems if commands_of(one)))
    page.locator("dialog .command button").first.click()
    expect(page.locator("dialog .toast")).to_have_text("Copied the command")


if __name__ == "__main__":
    with (TRANSCRIPTS / "problems.jsonl").open() as lines:
        samples = [json.loads(line) for line in lines]
    with chromium() as browser:
        tab = browser.new_page()
        tab.route("**/*", serve)
        tab.goto(ORIGIN)
        shown, file = transcript(tab, samples), TRANSCRIPTS / "page.txt"
        copying(tab, samples)
    if os.environ.get("PIPAM_WRITE_REFERENCE"):
        file.write_text(shown)
    changes = difflib.unified_diff(file.read_text().splitlines(), shown.splitlines(), n=1)
    check("the page shows the problems as page.txt has them", list(changes), [])
