import CSystemCalls
import DNSWire

/// Brings the nodes that a batch of queries asks about into the processor's cache.
///
/// A lookup waits for memory twice, for the slot and for the node: the kernel's work on packets
/// leaves little of the table in the cache. Here the queries of a batch wait together. Answers do
/// not depend on it.
struct NodePrefetcher: ~Copyable {
    /// For fewer queries, reading each name twice costs more than it saves.
    private static let leastQueries: UInt32 = 4

    private let question = QuestionBuffer()
    private var name = LookupName()
    private var tags: [UInt32] = []

    init() {
        tags.reserveCapacity(Int(DatagramBatch.capacity))
    }

    /// Prefetches for the first `count` messages, whatever they hold.
    mutating func prefetch(for batch: borrowing DatagramBatch, count: UInt32, in table: TableView) {
        guard count >= Self.leastQueries else { return }
        tags.removeAll(keepingCapacity: true)
        for index in 0..<count {
            let query = batch.query(index)
            guard let tag = tag(ofQuestionIn: query.span, table) else { continue }
            pipam_memory_prefetch(table.slot(Int(tag) & table.slotMask))
            tags.append(tag)
        }
        for tag in tags {
            if let node = table.firstNode(tagged: tag) { pipam_memory_prefetch(node.base) }
        }
    }

    /// The low 32 bits of the hash of the question's name; `nil` if the name is malformed.
    private mutating func tag(ofQuestionIn message: Span<UInt8>, _ table: TableView) -> UInt32? {
        var canonical = question.octets.mutableSpan
        guard QuestionName.read(from: message, at: Header.sizeOctets, into: &canonical) != nil
        else { return nil }
        name.load(question.start, apex: nil)
        name.hashWhole(with: table.hashKey)
        return UInt32(truncatingIfNeeded: name.hash)
    }
}
