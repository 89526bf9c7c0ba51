import Inventory
import Records

/// Record sets by key, with totals over all of them. Each change updates the totals, so that it
/// takes no longer in a large zone than in a small one.
struct ZoneContent: Hashable, Sendable {
    private(set) var sets: [RecordSetKey: RecordSet] = [:]
    /// The sum of their hashes.
    private(set) var digest = Digest128()
    /// The size of all sets in a zone transfer, in octets.
    private(set) var octets = 0

    /// Adds or replaces a set; `nil` removes it. Returns the former one.
    mutating func replace(
        _ key: RecordSetKey, with set: RecordSet?, in apex: DomainName
    ) -> RecordSet? {
        let former = sets[key]
        guard former != set else { return former }
        sets[key] = set
        if let former {
            digest.subtract(former.digest)
            octets -= TransferForm.sizeOctets(of: former, in: apex)
        }
        if let set {
            digest.add(set.digest)
            octets += TransferForm.sizeOctets(of: set, in: apex)
        }
        return former
    }
}
