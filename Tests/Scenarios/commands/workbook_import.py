#!/usr/bin/env python3
"""Both imports read an .xlsx file, and refuse one that is damaged or unpacks to too much.

PIPAM_PROGRAMS names the folder of the programs.
"""

import csv
import html
import io
import random
import zipfile

from operator_edits import run, says
from page_lab import Lab, Node, container
from rig.waiting import check, wait

SETTINGS = '[mapping."lab.example"]\nnetworks = ["10.0.5.0/24"]\n'
STRINGS = "<si><t>IP</t></si><si><r><t>n</t></r><r><t>as</t></r><rPh><t>nasu</t></rPh></si>"
UNCALCULATED = '<calcPr fullCalcOnLoad="1"/>'
LAN = """
<row r="2"><c r="B2" t="s"><v>0</v></c><c r="D2" t="inlineStr"><is><t>Service</t></is></c></row>
<row r="3"><c r="B3" t="str"><f>A1&amp;20</f><v>10.0.5.20</v></c><c r="D3" t="s"><v>1</v></c></row>
"""
# A stored number, its format, and what a spreadsheet shows. 14 is the default format of dates.
NUMBERS = [
    (46027, 14, "2026-01-05"),
    (46027, r"DD\.MM\.YYYY", "05.01.2026"),
    (46027.5625, "[$-409]mmm d, yy h:mm AM/PM;@", "Jan 5, 26 1:30 PM"),
    (1.5, "[h]:mm", "36:00"),
    (0.255, "0.0%", "25.5%"),
    (7, '"port "000', "port 007"),
    (12.5, r"#,##0.00\ [$€-407]", "12.50 €"),
    (0.1 + 0.2, "General", "0.3"),
]


def styles() -> str:
    formats, cells = "", '<xf numFmtId="0"/>'
    for number, (_, code, _) in enumerate(NUMBERS, 164):
        formats += f'<numFmt numFmtId="{number}" formatCode="{html.escape(str(code))}"/>'
        cells += f'<xf numFmtId="{code if isinstance(code, int) else number}"/>'
    named = '<cellStyleXfs><xf numFmtId="9"/></cellStyleXfs>'
    return f"<styleSheet><numFmts>{formats}</numFmts>{named}<cellXfs>{cells}</cellXfs></styleSheet>"


def rows(*lines: str) -> str:
    cell = '<c t="str"><v>{}</v></c>'
    return "".join(f"<row>{''.join(map(cell.format, line.split(',')))}</row>" for line in lines)


def merged(*ranges: str) -> str:
    cells = "".join(f'<mergeCell ref="{one}"/>' for one in ranges)
    return f"<mergeCells>{cells}</mergeCells>"


def archive(files: dict[str, str]) -> bytes:
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w", zipfile.ZIP_DEFLATED) as packed:
        for name, text in files.items():
            packed.writestr(name, text)
    return content.getvalue()


def workbook(strings: str = STRINGS, prologue: str = "", **sheets: str) -> bytes:
    tabs = "".join(f'<sheet name="{name}" r:id="{name}"/>' for name in sheets)
    links = "".join(f'<Relationship Id="{name}" Target="{name}.xml"/>' for name in sheets)
    links += '<Relationship Type="relationships/sharedStrings" Target="/xl/strings.xml"/>'
    links += '<Relationship Type="relationships/styles" Target="styles.xml"/>'
    tabs = tabs.replace('name="Old"', 'name="Old" state="hidden"')
    files = {
        "xl/styles.xml": styles(),
        "xl/workbook.xml": f"<workbook><sheets>{tabs}</sheets>{UNCALCULATED}</workbook>",
        "xl/_rels/workbook.xml.rels": f"<Relationships>{links}</Relationships>",
        "xl/strings.xml": f"{prologue}<sst>{strings}</sst>",
    }
    for name, text in sheets.items():
        cells, tag, rest = text.partition("<mergeCells>")
        data = f"<sheetData>{cells}</sheetData>{tag}{rest}"
        files[f"xl/{name}.xml"] = f"<worksheet>{data}</worksheet>"
    return archive(files)


def reads(node: Node) -> None:
    file = node.directory / "plan.xlsx"
    apps = rows("Name,IP,Also", "films,10.0.5.10,series", ",10.0.5.31")
    file.write_bytes(workbook(LAN=LAN, Apps=apps))
    for command, listed in (
        (["address", "import"], "sheet Apps, line 3: 10.0.5.31"),
        (["zone", "import", "--zone", "lab.example"], ":3: warning: sheet Apps: 10.0.5.31"),
    ):
        says(run(node, *command, file, "--dry-run"), "Service=name", "Also=unused", listed)
        said = run(node, *command, file, "--column", "also=alias")
        says(said, "nas.lab.example.", "films.lab.example.", "series.lab.example.")
        run(node, "undo")
        check("a record after the undo", "films" in run(node, "record", "list"), False)


def reads_what_is_shown(node: Node) -> None:
    def row(last: int, cell: str) -> str:
        return rows(f"10.0.5.{last}").replace("</row>", f"{cell}</row>")

    notes = rows("IP,Note") + "".join(
        row(100 + style, f'<c s="{style}"><v>{value}</v></c>')
        for style, (value, _, _) in enumerate(NUMBERS, 1)
    )
    names = rows("IP,Name", "10.0.5.200,old") + row(201, '<c t="e"><f>X</f><v>#N/A</v></c>')
    names += row(202, "<c><f>X</f><v/></c>") + row(203, '<c t="str"><f>""</f><v/></c>')
    names += row(204, "<c><f>X</f><v>0</v></c>")
    file = node.directory / "shown.xlsx"
    file.write_bytes(workbook(LAN=notes, Old=names))
    said = run(node, "address", "import", file)
    says(said, "Old, line 1: this sheet is hidden", "line 3: #N/A is not", "line 4: a formula")
    check("an empty result is no mistake", "line 5: a formula" in said, False)
    entries = csv.DictReader(run(node, "address", "export").splitlines())
    shown = [text for _, _, text in NUMBERS]
    check("the cells", [one["note"] or one["name"] for one in entries], [*shown, "old.lab.example"])


def reads_merged_cells(node: Node) -> None:
    file = node.directory / "merged.xlsx"
    table = rows(
        "Plan", "IP,Service,Notes,Rack", ",,,top", "Cellar",
        "10.0.5.50,files,left", "fd00::50", "10.0.5.51,tv", ",radio,,low",
    )  # fmt: skip
    table += merged("A1:D1", "A2:A3", "B2:B3", "C2:C3", "A4:D4", "B5:B6", "C5:D7", "A7:A8")
    file.write_bytes(workbook(LAN=table))
    said = run(node, "address", "import", file)
    says(said, "Service=name", 'line 4: "Cellar" is left out', "with aliases: 10.0.5.51")
    check("a title that reaches down is no row", "line 3" in said, False)
    export = run(node, "address", "export")
    says(export, "10.0.5.50,files.lab.example,,left,", "tv.lab.example,,left,used,radio.lab")
    run(node, "undo")


def a_section_title_is_no_name(node: Node) -> None:
    file = node.directory / "sections.xlsx"
    table = rows("VLAN,Name,IP,Notes", "Servers,,10.0.5.1", "5,files,10.0.5.50")
    file.write_bytes(workbook(LAN=table + merged("A2:B2", "C2:D2")))
    says(run(node, "address", "import", file), "line 2: 10.0.5.1 is left out")
    check("a host of the title", "servers" in run(node, "address", "export"), False)
    run(node, "undo")


def merged_cells_count_in_each_row(node: Node, seed: int) -> None:
    """Each cell has its own word, which each row that shows it has to store or list."""
    chance, file = random.Random(seed), node.directory / "words.xlsx"
    grid = [[f"10.0.5.{60 + row}", *(f"q{row}{one}z" for one in "bcde")] for row in range(12)]
    shown, ranges, top = [list(row) for row in grid], [], 0
    while top < len(grid):
        below = range(top, min(len(grid), top + chance.randint(1, 4)))
        left = chance.randint(1, 4)
        columns = range(left, chance.randint(left, 4) + 1)
        for row in below:
            for column in columns:
                shown[row][column] = shown[top][left]
                grid[row][column] = shown[top][left] if (row, column) == (top, left) else ""
        ranges.append(f"{'ABCDE'[left]}{top + 2}:{'ABCDE'[columns[-1]]}{below[-1] + 2}")
        top = below.stop
    table = rows("IP,Name,Notes,Location,descr", *map(",".join, grid)) + merged(*ranges)
    file.write_bytes(workbook(LAN=table))
    run(node, "address", "import", file)
    entries = {line.split(",")[0]: line for line in run(node, "address", "export").splitlines()}
    for address, *words in shown:
        says(entries[address], *words)
    run(node, "undo")


def refuses(node: Node) -> None:
    whole, shared = workbook(LAN=LAN), '<row><c t="s"><v>0</v></c></row>'
    many = (f"10.1.{n >> 8}.{n & 255},h{n}.lab.example" for n in range(60_000))
    for content, words in (
        # The mistake at its end is not reached.
        (workbook(LAN=rows("IP,Name", *many, "10.0.5.300,tv")), "split the file"),
        (workbook(LAN=" " * (33 << 20)), "32 MiB"),
        (workbook(f"<si><t>{'a' * 30_000}</t></si>", LAN=shared * 2_000), "32 MiB"),
        (workbook(LAN='<row><c r="XFD1"><v>1</v></c></row>' * 200), "32 MiB"),
        (workbook(**{f"S{number}": "" for number in range(257)}), "more than 256 sheets"),
        (workbook(LAN="<a>" * 70), "nested more than 64 deep"),
        (workbook(LAN=rows("a" * 9_000, *"b" * 5_000) + merged("A1:A9999")), "32 MiB"),
        (workbook(prologue='<!DOCTYPE sst [<!ENTITY a "b">]>', LAN=LAN), "damaged"),
        (workbook("", LAN=shared), "damaged"),
        (workbook(LAN="<row>"), "damaged"),
        (workbook(LAN=rows("IP,Name", "10.0.5.300,tv")), "sheet LAN, line 2"),
        (archive({"mimetype": "application/vnd.oasis.opendocument.spreadsheet"}), "CSV, or paste"),
        (b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1" + bytes(504), "CSV, or paste"),
        *((whole[:length], "whole .xlsx") for length in range(4, len(whole) - 22, 37)),
    ):
        (node.directory / "bad").write_bytes(content)
        node.ctl("address", "import", node.directory / "bad", refused=words)


def main() -> None:
    with Lab([container(100, "proxy", "10.0.5.10/24")], SETTINGS) as lab:
        node = lab.nodes[0]
        wait("the guest", lambda: "proxy.lab.example" in node.ctl("guest", "list"))
        reads(node)
        reads_merged_cells(node)
        a_section_title_is_no_name(node)
        for seed in range(4):
            merged_cells_count_in_each_row(node, seed)
        reads_what_is_shown(node)
        refuses(node)


if __name__ == "__main__":
    main()
