package import Inventory
package import Records

/// Record sets by name, in no particular order.
///
/// A large table is split into pages. A copy shares them with the original, so that changing one of
/// the two, and finding out how they differ, costs only the pages that were changed.
package struct RecordSetTable: Sendable {
    /// The sets at each name, sorted by type; no list is empty.
    fileprivate typealias Page = [DomainName: [RecordSet]]

    /// A table with more names than this is split.
    static let splitLimit = 1_024
    /// A power of two.
    private static let pageCount = 256

    private var pages: [Page] = [[:]]
    /// How many sets there are.
    package private(set) var count = 0

    package init() {}

    package var isEmpty: Bool { count == 0 }

    /// One set; `nil` if there is none.
    package subscript(key: RecordSetKey) -> RecordSet? {
        pages[page(of: key.owner)][key.owner]?.first { $0.key.type == key.type }
    }

    /// The sets at one name, sorted by type.
    package func sets(at name: DomainName) -> [RecordSet] { pages[page(of: name)][name] ?? [] }

    /// The names that have sets.
    package var owners: [DomainName] { pages.flatMap(\.keys) }

    /// The names and types of all sets.
    package var keys: [RecordSetKey] { map(\.key) }

    /// All sets by their keys.
    package var byKey: [RecordSetKey: RecordSet] {
        Dictionary(uniqueKeysWithValues: lazy.map { ($0.key, $0) })
    }

    /// The names that have sets and meet a condition.
    package func owners(where isWanted: (DomainName) -> Bool) -> [DomainName] {
        pages.flatMap { $0.keys.filter(isWanted) }
    }

    /// Adds or replaces a set; `nil` removes it. Returns the former one.
    @discardableResult
    mutating func replace(_ key: RecordSetKey, with set: RecordSet?) -> RecordSet? {
        let present = sets(at: key.owner)
        let former = present.first { $0.key.type == key.type }
        guard former != set else { return former }
        // A list that grows by appending would take more memory than it needs.
        var new: [RecordSet] = []
        new.reserveCapacity(present.count + (set == nil ? 0 : 1) - (former == nil ? 0 : 1))
        for other in present where other.key.type < key.type { new.append(other) }
        if let set { new.append(set) }
        for other in present where other.key.type > key.type { new.append(other) }
        replace(at: key.owner, with: new)
        return former
    }

    /// Replaces all sets at a name by others, which are sorted by type. Returns the former ones.
    @discardableResult
    mutating func replace(at name: DomainName, with sets: [RecordSet]) -> [RecordSet] {
        let page = page(of: name)
        let former =
            sets.isEmpty
            ? pages[page].removeValue(forKey: name) : pages[page].updateValue(sets, forKey: name)
        count += sets.count - (former?.count ?? 0)
        if pages.count == 1, pages[0].count > Self.splitLimit { split() }
        return former ?? []
    }

    /// The sets that another table lacks or has with other content.
    package func sets(differentFrom other: Self) -> [RecordSet] {
        var found: [RecordSet] = []
        for (number, page) in pages.enumerated()
        where pages.count != other.pages.count || page != other.pages[number] {
            for (name, sets) in page {
                let others = other.sets(at: name)
                if sets != others { found += sets.filter { !others.contains($0) } }
            }
        }
        return found
    }

    private mutating func split() {
        let all = pages[0]
        pages = Array(repeating: [:], count: Self.pageCount)
        for (name, sets) in all { pages[page(of: name)][name] = sets }
    }

    private func page(of name: DomainName) -> Int { Int(name.storedHash) & (pages.count - 1) }
}

extension RecordSetTable: Sequence {
    /// Goes through the sets, name by name.
    package struct Iterator: IteratorProtocol {
        fileprivate var pages: IndexingIterator<[Page]>
        fileprivate var names = Page().values.makeIterator()
        fileprivate var sets = [RecordSet]().makeIterator()

        package mutating func next() -> RecordSet? {
            while true {
                if let set = sets.next() { return set }
                if let next = names.next() {
                    sets = next.makeIterator()
                } else if let page = pages.next() {
                    names = page.values.makeIterator()
                } else {
                    return nil
                }
            }
        }
    }

    package func makeIterator() -> Iterator { Iterator(pages: pages.makeIterator()) }

    package var underestimatedCount: Int { count }
}

extension RecordSetTable: Hashable {
    package static func == (left: Self, right: Self) -> Bool {
        guard left.pages.count != right.pages.count else { return left.pages == right.pages }
        return left.count == right.count && left.sets(differentFrom: right).isEmpty
    }

    package func hash(into hasher: inout Hasher) { hasher.combine(count) }
}
