import CSystemCalls
import Control
import Glibc
import JSON

/// A line of a history file: a JSON object with an item, or with the index up to which the history
/// is complete.
enum HistoryLine {
    /// Marks that the history covers all log entries up to `seen`.
    struct Seen: Codable {
        let seen: UInt64
        /// In seconds since 1970.
        let time: UInt64
    }

    /// Marks a gap in the history.
    struct Missing: Codable {
        let gap: HistoryGap
    }

    case item(HistoryItem)
    case seen(Seen)
    case gap(HistoryGap)

    /// `nil` for a line that cannot be read; other lines are not affected.
    init?(_ octets: ArraySlice<UInt8>) {
        let octets = Array(octets)
        do throws(ControlError) {
            if octets.starts(with: Array("{\"seen\"".utf8)) {
                self = .seen(try JSONText.decode(Seen.self, from: octets))
            } else if octets.starts(with: Array("{\"gap\"".utf8)) {
                self = .gap(try JSONText.decode(Missing.self, from: octets).gap)
            } else {
                self = .item(try JSONText.decode(HistoryItem.self, from: octets))
            }
        } catch {
            return nil
        }
    }

    /// The log index of an item's line, without decoding it; `nil` if the line begins otherwise.
    static func itemIndex(of line: ArraySlice<UInt8>) -> UInt64? {
        let start = "{\"index\":".utf8
        guard line.starts(with: start) else { return nil }
        let digits = line.dropFirst(start.count).prefix { $0 != UInt8(ascii: ",") }
        return UInt64(String(decoding: digits, as: UTF8.self))
    }

    /// The line for an item, with its line feed. Written without an encoder, since the first report
    /// of a cluster has an item for each guest and each name.
    static func octets(_ item: HistoryItem) -> [UInt8] {
        var json = JSONWriter()
        json.raw("{\"index\":")
        json.number(item.index)
        json.raw(",\"time\":")
        json.number(item.time)
        if let guest = item.guest {
            json.raw(",\"guest\":")
            json.number(guest)
        }
        let texts: KeyValuePairs<StaticString, String?> = [
            ",\"host\":": item.host, ",\"user\":": item.user, ",\"login\":": item.login,
            ",\"cause\":": item.cause, ",\"comment\":": item.comment,
            ",\"kind\":": item.kind.rawValue, ",\"subject\":": item.subject,
            ",\"zone\":": item.zone, ",\"name\":": item.name, ",\"address\":": item.address,
            ",\"guest_name\":": item.guestName, ",\"site\":": item.site,
        ]
        json.members(texts)
        let lists: KeyValuePairs<StaticString, [String]> = [
            ",\"from\":": item.from, ",\"to\":": item.to,
        ]
        for (name, list) in lists { json.list(name, list) }
        if let values = item.values { json.append(values) }
        json.raw("}\n")
        return json.octets
    }

    /// The line for any other value, with its line feed.
    static func octets(_ line: some Encodable) -> [UInt8] {
        do throws(ControlError) {
            return try JSONText.encode(line)
        } catch {
            // The values have only texts and numbers, so encoding cannot fail.
            preconditionFailure("encoding a line of the history: \(error)")
        }
    }

    /// The index of the log entry that the line belongs to or reaches.
    var index: UInt64 {
        switch self {
        case .item(let item): item.index
        case .seen(let seen): seen.seen
        case .gap(let gap): gap.until
        }
    }
}

extension JSONWriter {
    /// Writes those of these members that have a text. Each name is given as `,"name":`.
    fileprivate mutating func members(_ texts: KeyValuePairs<StaticString, String?>) {
        for case (let name, let text?) in texts {
            raw(name)
            string(text)
        }
    }

    /// Writes a list of texts after `start`, which ends with the colon.
    fileprivate mutating func list(_ start: StaticString, _ texts: [String]) {
        raw(start)
        array(texts) { $0.string($1) }
    }

    fileprivate mutating func append(_ values: HistoryValues) {
        members([
            ",\"values\":{\"topic\":": values.topic.rawValue, ",\"key\":": values.key,
            ",\"part\":": values.part, ",\"update_key\":": values.updateKey,
            ",\"requester\":": values.requester,
        ])
        if let before = values.before { append(before, after: ",\"before\":{") }
        if let after = values.after { append(after, after: ",\"after\":{") }
        raw("}")
    }

    private mutating func append(_ state: HistoryValues.State, after start: StaticString) {
        raw(start)
        var isFirst = true
        let texts: KeyValuePairs<StaticString, String?> = [
            "\"name\":": state.name, "\"host\":": state.host, "\"holder\":": state.holder,
            "\"mac\":": state.mac, "\"reverse_name\":": state.reverseName, "\"link\":": state.link,
            "\"note\":": state.note,
        ]
        for case (let name, let text?) in texts {
            if !isFirst { raw(",") }
            isFirst = false
            raw(name)
            string(text)
        }
        let lists: KeyValuePairs<StaticString, [String]?> = [
            "\"aliases\":": state.aliases, "\"addresses\":": state.addresses,
        ]
        for case (let name, let texts?) in lists {
            if !isFirst { raw(",") }
            isFirst = false
            list(name, texts)
        }
        raw("}")
    }
}

/// The lines of a file.
struct FileLines {
    let octets: [UInt8]

    /// Reads a file; empty if there is none. An incomplete last line is ignored, since it is still
    /// being written.
    init(path: String) {
        octets = Self.read(path)
    }

    private init(octets: [UInt8]) { self.octets = octets }

    /// The whole lines that contain one of some byte strings, none of which is empty.
    func containing(anyOf traces: [[UInt8]]) -> FileLines {
        var lines: Set<Range<Int>> = []
        for trace in traces {
            var from = 0
            while let found = octets.firstIndex(of: trace, from: from),
                let end = octets[found...].firstIndex(of: UInt8(ascii: "\n"))
            {
                let start = octets[..<found].lastIndex(of: UInt8(ascii: "\n")).map { $0 + 1 } ?? 0
                from = end + 1
                lines.insert(start..<from)
            }
        }
        return FileLines(
            octets: lines.sorted { $0.startIndex < $1.startIndex }.flatMap { octets[$0] })
    }

    /// Calls `body` with each line, without its line feed, and with its offset, until it
    /// returns `false`.
    func forEach(_ body: (ArraySlice<UInt8>, Int) -> Bool) {
        var start = 0
        while let end = octets[start...].firstIndex(of: UInt8(ascii: "\n")) {
            if end > start, !body(octets[start..<end], start) { return }
            start = end + 1
        }
    }

    /// Calls `body` with each line from the last to the first, until `body` returns `false`.
    func forEachFromTheEnd(_ body: (ArraySlice<UInt8>, Int) -> Bool) {
        guard var end = octets.lastIndex(of: UInt8(ascii: "\n")) else { return }
        while true {
            let start = octets[..<end].lastIndex(of: UInt8(ascii: "\n")).map { $0 + 1 } ?? 0
            if end > start, !body(octets[start..<end], start) { return }
            guard start > 0 else { return }
            end = start - 1
        }
    }

    /// Calls `body` with the index and the items' lines of each log entry, all from the last to the
    /// first, until it returns `false`. Any other line comes alone, without an index.
    func forEachLogEntryFromTheEnd(_ body: (UInt64?, [ArraySlice<UInt8>]) -> Bool) {
        var index: UInt64?
        var lines: [ArraySlice<UInt8>] = []
        var goesOn = true
        forEachFromTheEnd { line, _ in
            let next = HistoryLine.itemIndex(of: line)
            if next == nil || next != index {
                goesOn = lines.isEmpty || body(index, lines)
                index = next
                lines = []
            }
            lines.append(line)
            return goesOn
        }
        if goesOn, !lines.isEmpty { _ = body(index, lines) }
    }

    private static func read(_ path: String) -> [UInt8] {
        let file = open(path, O_RDONLY | O_CLOEXEC)
        guard file >= 0 else { return [] }
        defer { close(file) }
        var octets: [UInt8] = []
        var status = stat()
        if fstat(file, &status) == 0 { octets.reserveCapacity(Int(status.st_size)) }
        var part = [UInt8](repeating: 0, count: 64 << 10)
        while true {
            let count = Glibc.read(file, &part, part.count)
            if count < 0, errno == EINTR { continue }
            guard count > 0 else { return octets }
            octets += part[..<count]
        }
    }
}

extension [UInt8] {
    /// Where a byte string first occurs at or behind an offset.
    fileprivate func firstIndex(of trace: [UInt8], from offset: Int) -> Int? {
        withUnsafeBytes { octets in
            guard let start = octets.baseAddress,
                let found = pipam_find(start + offset, count - offset, trace, trace.count)
            else { return nil }
            return start.distance(to: found)
        }
    }
}
