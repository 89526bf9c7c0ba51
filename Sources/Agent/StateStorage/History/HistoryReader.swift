package import Control
package import Inventory

/// What a query of the history is about: a name, an address or a guest, in the forms in which a
/// line may contain it.
package struct HistorySubject: Sendable {
    /// The text of the query in lower case.
    let text: String
    /// The text as a domain name with a dot at its end; `nil` for numbers and addresses.
    let name: String?
    /// The VMIDs of guests with this number or name.
    let guests: Set<VMID>
    /// The site of the items that were written before sites had names.
    private let home: SiteID

    /// Parses the name, address or guest that a query asks about.
    ///
    /// - Parameter guests: the VMIDs of guests that have this name now.
    /// - Parameter whole: the name with its domain, if the text is short for an entry's.
    package init(
        _ text: String, guests: some Sequence<VMID>, whole: String? = nil, home: SiteID = .lone
    ) {
        let number = VMID(text, usual: home)
        self.home = home
        let mac = text.count(where: \.isHexDigit) == 12 ? MACAddress(text) : nil
        self.text = IPAddress(text)?.description ?? mac?.description ?? text.lowercased()
        name =
            number == nil && IPAddress(text) == nil
            ? DomainName(whole ?? text).map { "\($0)" } : nil
        self.guests = Set(guests).union(number.map { [$0] } ?? [])
    }

    /// Whether an item is about the subject.
    func matches(_ item: HistoryItem) -> Bool {
        let site = item.site == nil ? home : SiteID(key: item.site)
        if let number = item.guest, guests.contains(VMID(number, at: site)) { return true }
        if let name, item.name == name || item.zone == name { return true }
        return item.address == text || item.subject.lowercased() == text
            || item.from.contains(text) || item.to.contains(text)
    }

    /// Byte strings for filtering lines before they are decoded: every matching line contains at
    /// least one. Empty if no such filter is possible.
    var traces: [[UInt8]] {
        // JSON doubles backslashes, and `matches` ignores the case of letters in other texts.
        let isName = name != nil && !text.utf8.contains(UInt8(ascii: "\\"))
        guard isName || !guests.isEmpty || IPAddress(text) != nil else { return [] }
        // Digits alone would be found in most indexes and times.
        let own = UInt32(text) == nil ? text : "\"\(text)\""
        return ([own] + guests.map { "\"guest\":\($0.number)," }).map { Array($0.utf8) }
    }
}

/// Reads the files of the history. It blocks, so call it on a thread of its own.
package struct HistoryReader: Sendable {
    let segments: [HistoryFiles.Segment]
    let query: HistoryQuery
    let subject: HistorySubject?
    /// Items that follow those in the files; see `HistoryLog.unwritten`.
    package var unwritten: [HistoryItem] = []

    /// Creates a reader that runs one query over these files.
    ///
    /// - Parameter subject: `nil` to find everything.
    package init(segments: [HistoryFiles.Segment], query: HistoryQuery, subject: HistorySubject?) {
        self.segments = segments
        self.query = query
        self.subject = subject
    }

    /// The result of a query.
    package struct Found: Sendable {
        /// The items, oldest first.
        package var items: [HistoryItem] = []
        /// The gaps in this node's files within the period.
        package var gaps: [HistoryGap] = []
        /// There are more items than the query's limit.
        package var isCut = false
        /// How many lines of each log entry were passed over.
        fileprivate var skipped: [UInt64: Int] = [:]

        /// What a brief query leaves out of the listed log entries, oldest first.
        package var unlisted: [UnlistedChanges] {
            Set(items.map(\.index)).sorted().compactMap { index in
                skipped[index].map { UnlistedChanges(index: index, count: $0) }
            }
        }
    }

    /// Finds the items that match the query, oldest first.
    package func read() -> Found {
        query.after.map(oldest(after:)) ?? latest()
    }

    private func oldest(after index: UInt64) -> Found {
        let first = segments.lastIndex { $0.after <= index } ?? 0
        var found = Found()
        // What was removed since, or recorded before this host was a member, is missing too.
        if let oldest = segments.first, oldest.after > index {
            found.gaps = [HistoryGap(after: index, until: oldest.after, time: oldest.time)]
        }
        for segment in segments.dropFirst(first) {
            let part = read(into: segment)
            found.gaps += part.gaps.filter { $0.until > index }
            found.items += part.items
            guard found.items.count > query.limit else { continue }
            found.keep(first: query.limit)
            // If all are of one log entry, later ones may be in the next file.
            if found.isCut { return found }
        }
        return found
    }

    private func latest() -> Found {
        var found = Found(items: unwritten.filter(isWanted))
        let end = unwritten.first?.index ?? .max
        for (place, segment) in segments.enumerated().reversed() {
            let part = read(into: segment)
            found.items = part.items.filter { $0.index < end } + found.items
            found.gaps = part.gaps + found.gaps
            found.skipped.merge(part.skipped.filter { $0.key < end }, uniquingKeysWith: +)
            if found.items.count > query.limit {
                found.keep(last: query.limit)
                // If all are of one log entry, earlier ones may be in the file before.
                if found.isCut { return found }
            }
            if let since = query.since, segments[place].time < since { return found }
        }
        return found
    }

    /// Reads a file from the end that the query asks for, and stops at the first log entry beyond
    /// the limit: decoding a whole file takes several times its size in memory.
    private func read(into segment: HistoryFiles.Segment) -> Found {
        let traces = subject?.traces ?? []
        var found = Found()
        func add(_ line: ArraySlice<UInt8>) -> Bool {
            if let after = query.after, let index = HistoryLine.itemIndex(of: line), index <= after
            {
                return true
            }
            guard let line = HistoryLine(line) else { return true }
            switch line {
            case .item(let item): if isWanted(item) { found.items.append(item) }
            case .gap(let gap): if gap.time >= (query.since ?? 0) { found.gaps.append(gap) }
            case .seen: break
            }
            return found.items.count <= query.limit
                || found.items.last?.index == found.items[query.limit - 1].index
        }
        var lines = FileLines(path: segment.path)
        if !traces.isEmpty { lines = lines.containing(anyOf: traces + [Self.gapStart]) }
        if query.after == nil {
            lines.forEachLogEntryFromTheEnd { index, lines in
                if let index, lines.count > entryLimit {
                    found.skipped[index, default: 0] += lines.count - entryLimit
                }
                return lines.suffix(entryLimit).allSatisfy(add)
            }
            found.items.reverse()
            found.gaps.reverse()
        } else {
            lines.forEach { line, _ in add(line) }
        }
        return found
    }

    /// How many lines of one log entry are decoded.
    private var entryLimit: Int {
        query.isBrief && subject == nil ? max(query.limit, HistoryQuery.defaultLimit) : .max
    }

    private func isWanted(_ item: HistoryItem) -> Bool {
        if let after = query.after, item.index <= after { return false }
        return item.time >= (query.since ?? 0) && subject?.matches(item) ?? true
            && !item.isInterimClaim
    }

    private static let gapStart = Array("{\"gap\"".utf8)
}

extension HistoryReader.Found {
    /// Keeps this many items, and all others of the same log entry.
    fileprivate mutating func keep(first count: Int) {
        let last = items[count - 1].index
        let end = items[count...].firstIndex { $0.index != last } ?? items.count
        isCut = end < items.count
        items.removeSubrange(end...)
        if isCut { gaps.removeAll { $0.until > last } }
    }

    fileprivate mutating func keep(last count: Int) {
        let first = items[items.count - count].index
        let start = items.firstIndex { $0.index == first } ?? 0
        isCut = start > 0
        items.removeSubrange(..<start)
        if isCut { gaps.removeAll { $0.until < first } }
    }
}
