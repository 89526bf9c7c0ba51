import Inventory
import Records

/// Record sets by key, with totals over all of them. Each change updates the totals, so that it
/// takes no longer in a large zone than in a small one.
struct ZoneContent: Hashable, Sendable {
    private(set) var sets = RecordSetTable()
    /// The sum of their hashes.
    private(set) var digest = Digest128()
    /// The size of all sets in a zone transfer, in octets.
    private(set) var octets = 0
    /// How many records the sets have.
    private(set) var recordCount = 0

    /// Adds or replaces a set; `nil` removes it. Returns the former one.
    mutating func replace(
        _ key: RecordSetKey, with set: RecordSet?, in apex: DomainName
    ) -> RecordSet? {
        let former = sets.replace(key, with: set)
        guard former != set else { return former }
        if let former { count(former, by: -1, in: apex) }
        if let set { count(set, by: 1, in: apex) }
        return former
    }

    /// Replaces all sets at a name by others, which are sorted by type. Returns the former ones.
    mutating func replace(
        at name: DomainName, with new: [RecordSet], in apex: DomainName
    ) -> [RecordSet] {
        let former = sets.replace(at: name, with: new)
        for set in former { count(set, by: -1, in: apex) }
        for set in new { count(set, by: 1, in: apex) }
        return former
    }

    /// Adds a set to the totals if `sign` is 1, and takes it off if it is -1.
    private mutating func count(_ set: RecordSet, by sign: Int, in apex: DomainName) {
        if sign > 0 { digest.add(set.digest) } else { digest.subtract(set.digest) }
        octets += sign * TransferForm.sizeOctets(of: set, in: apex)
        recordCount += sign * set.data.count
    }
}
