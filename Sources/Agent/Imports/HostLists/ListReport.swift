package import Control

/// How a list was read: the roles of its columns, and what was left out or changed.
package struct ListReport: Sendable {
    /// A category of remarks. `summary` collapses many remarks of one category into one line.
    package enum Kind: Hashable, Sendable {
        case leftOut(reason: String)
        case textLeftOut(reason: String)
        case keptInNote(reason: String)
        case disabled, unreadLine, otherDomain
        /// AdGuard Home's rules, and its rewrites that let another server's answer pass.
        case filteringRule, passedAnswer
    }

    private struct Remark {
        let line: Int
        let text: String
        var kind: Kind?
        /// The other texts of the row or lease that is left out.
        var contents: [String] = []

        /// Why an address is left out; `nil` for other remarks.
        var reason: String? { if case .leftOut(let reason) = kind { reason } else { nil } }
    }

    package internal(set) var tables: [ImportedTable] = []
    /// The sheets of a workbook. Their rows count as the lines of one file, from `offset` on.
    var sheets: [(name: String, offset: Int)] = []
    private var remarks: [Remark] = []

    /// How many remarks are listed.
    static let remarkLimit = 1_000
    /// From this many lines in a row that are left out for one reason, they share a remark.
    private static let runLength = 6
    /// The most characters of one text that a remark quotes: enough for the longest note.
    private static let quoteLimit = EntryRequest.maximumNoteOctets
    /// The most texts that a remark quotes beside its subject.
    private static let contentLimit = 500

    /// Adds a remark about a line. `contents` are the texts that are left out with its subject.
    package mutating func add(
        _ text: String, line: Int, kind: Kind? = nil, with contents: [String] = []
    ) {
        remarks.append(Remark(line: line, text: text, kind: kind, contents: contents))
    }

    /// Records that an address is not imported. `reason` follows "since".
    package mutating func leaveOut(
        _ address: String, line: Int, since reason: String, with contents: [String] = []
    ) {
        add(
            "\(address) is left out, since \(reason)", line: line, kind: .leftOut(reason: reason),
            with: contents)
    }

    /// Records that a text other than an address is not imported.
    package mutating func leaveOut(
        text: String, line: Int, since reason: String, with contents: [String] = []
    ) {
        add(
            "\(Self.quoted(text)) is left out, since \(reason)", line: line,
            kind: .textLeftOut(reason: reason), with: contents)
    }

    /// Records that a text which was meant as a name only goes into its entry's note.
    package mutating func keepInNote(_ text: String, line: Int, since reason: String) {
        add(
            "\(text) is not added to DNS, since \(reason); it is only kept in the note", line: line,
            kind: .keptInNote(reason: reason))
    }

    /// Adds the same remark about several lines; for many, it stands once with their number.
    mutating func add(_ text: String, lines: [Int]) {
        guard lines.count >= Self.runLength, let first = lines.first, let last = lines.last else {
            return remarks += lines.map { Remark(line: $0, text: text) }
        }
        add(
            "\(text) (also in \(lines.count - 1) more lines, up to line \(row(of: last)))",
            line: first)
    }

    /// Text from the imported file as a remark shows it: quoted, truncated and on one line.
    package static func quoted(_ text: String) -> String {
        let start = String(text.unicodeScalars.prefix(quoteLimit))
        return "\"\(CellText.oneLine(start))\(start.utf8.count < text.utf8.count ? "…" : "")\""
    }

    /// The end of a remark that quotes what is left out with its subject; empty if nothing is.
    static func ending(with contents: some Sequence<String>, subject: String = "it") -> String {
        var seen: Set = [""]
        let texts = contents.filter { seen.insert($0).inserted }
        guard !texts.isEmpty else { return "" }
        let shown = texts.prefix(contentLimit).map(quoted).joined(separator: ", ")
        let rest = texts.count - contentLimit
        return "; the file gives \(subject) \(shown)" + (rest > 0 ? " and \(rest) more" : "")
    }

    /// The remarks in the order of the file, each with its place.
    package var warnings: [String] { listed.map { "\(place(of: $0.line)): \($0.text)" } }

    /// The warnings with each frequent kind collapsed into one line; `nil` if that is no shorter.
    package var summary: [String]? {
        let counts = Dictionary(remarks.compactMap(\.kind).map { ($0, 1) }, uniquingKeysWith: +)
        var seen: Set<Kind> = []
        var short = self
        short.remarks = remarks.sorted { $0.line < $1.line }.compactMap { remark in
            guard let kind = remark.kind, let count = counts[kind], count >= Self.runLength else {
                return remark
            }
            guard seen.insert(kind).inserted else { return nil }
            let text = remark.text + Self.ending(with: remark.contents)
            return Remark(line: remark.line, text: "\(text) (\(count) like this in all)")
        }
        return short.listed.count < listed.count ? short.warnings : nil
    }

    /// A line's position for a message: "line 3", or "sheet LAN, line 3".
    package func place(of line: Int) -> String {
        (sheet(of: line).map { "sheet \($0.name), " } ?? "") + "line \(row(of: line))"
    }

    /// The finding with the sheet and row that a spreadsheet shows.
    package func placed(_ finding: RecordRemark) -> RecordRemark {
        guard let line = finding.line, let name = sheet(of: line)?.name else { return finding }
        return RecordRemark(
            finding.severity, line: row(of: line), "sheet \(name): \(finding.message)")
    }

    var lines: [Int] { remarks.map(\.line) }

    /// The remarks in file order, up to `remarkLimit`. A long run of lines that are left out for
    /// one reason becomes a single remark.
    var listed: [(line: Int, text: String)] {
        var listed: [(line: Int, text: String)] = []
        var rest = remarks.sorted { $0.line < $1.line }[...]
        var previous: Remark?
        while let first = rest.first, listed.count < Self.remarkLimit {
            let run = zip(rest, first.line...).prefix {
                $0.reason != nil && $0.reason == first.reason && $0.line == $1
            }
            if let reason = first.reason, run.count >= Self.runLength {
                let last = row(of: first.line) + run.count - 1
                let ending = Self.ending(with: run.flatMap(\.0.contents), subject: "them")
                let text = "each address up to line \(last) is left out, since \(reason)"
                listed.append((first.line, text + ending))
                rest.removeFirst(run.count)
            } else {
                // A row with many addresses has the same texts for each.
                let isRepeat = previous?.line == first.line && previous?.contents == first.contents
                let ending = isRepeat ? "" : Self.ending(with: first.contents)
                listed.append((first.line, rest.removeFirst().text + ending))
            }
            previous = first
        }
        return listed + rest.prefix(1).map { ($0.line, "and \(rest.count) more like these") }
    }

    private func sheet(of line: Int) -> (name: String, offset: Int)? {
        sheets.last { $0.offset < line }
    }

    private func row(of line: Int) -> Int { line - (sheet(of: line)?.offset ?? 0) }
}
