/// Remembers how far a log was synced, in a file of its own that is written after each sync and
/// never synced itself. The mark may be out of date, but never ahead of the log. With it, a record
/// that a crash cut off can be told from a damaged one, which the log alone does not show.
struct SyncMark: Equatable {
    /// The last synced entry.
    var last = LogPosition(index: 0, term: 0)
    var term: UInt64 = 0
    var vote: ReplicaID?

    private static let magic: UInt64 = 0x0070_6970_616d_3101

    func encoded() -> [UInt8] {
        var writer = OctetWriter()
        writer.put(Self.magic)
        writer.put(last.index)
        writer.put(last.term)
        writer.put(term)
        writer.put(vote?.number ?? 0)
        writer.put(Self.sum(writer.octets))
        return writer.octets
    }

    init() {}

    /// Decodes a mark; `nil` if the octets are incomplete or their checksum is wrong.
    init?(_ octets: [UInt8]) {
        var reader = OctetReader(octets)
        guard octets.count == 48,
            let magic = try? reader.u64(), magic == Self.magic,
            let index = try? reader.u64(), let lastTerm = try? reader.u64(),
            let term = try? reader.u64(), let vote = try? reader.u64(),
            let sum = try? reader.u64(), sum == Self.sum(Array(octets.prefix(40)))
        else { return nil }
        last = LogPosition(index: index, term: lastTerm)
        self.term = term
        self.vote = ReplicaID(vote)
    }

    /// Describes the synced entry or vote that the scanned log has lost; `nil` if it lost nothing.
    func missing(in found: LogFindings) -> String? {
        let state = found.state
        if !found.holdsMarked {
            return "it ends at entry \(found.last.index) of term \(found.last.term), but entry "
                + "\(last.index) of term \(last.term) was on the disk"
        }
        let hasVote = state.term > term || vote == nil || state.vote == vote
        if state.term < term || !hasVote {
            return "it knows of term \(state.term) and lost the vote of term \(term)"
        }
        return nil
    }

    /// An FNV-1a checksum.
    private static func sum(_ octets: [UInt8]) -> UInt64 {
        octets.reduce(14_695_981_039_346_656_037) { ($0 ^ UInt64($1)) &* 1_099_511_628_211 }
    }
}
