package import Planning
import Inventory
package import Records

/// Finds out why a record set cannot be written to a zone: another zone answers for its name, or
/// the name of its TXT ownership mark is too long or occupied.
package struct Obstacles: Sendable {
    private let cuts: Cuts
    /// Others' records that occupy the name of a set's mark; `nil` if marks are not TXT records.
    private let foreign: [RecordSetKey: RegistryEntry]?

    /// Collects a zone's obstacles. `registry` is `nil` if its marks are not TXT records.
    package init(cuts: Cuts, registry: [RecordSetKey: RegistryEntry]?) {
        self.cuts = cuts
        foreign = registry?.filter(\.value.isForeign)
    }

    /// Why a record set cannot be written, with the remedy; `nil` if it can.
    package func objection(to key: RecordSetKey) -> String? {
        if let foreign {
            if MarkRecords.owner(of: key) == nil { return RegistryEntry.noRoom(for: key) }
            if let objection = foreign[key]?.objection(to: key) { return objection }
        }
        if let objection = cuts.objection(to: key.owner) { return objection }
        guard foreign != nil, let mark = MarkRecords.owner(of: key), cuts.objection(to: mark) != nil
        else { return nil }
        return "\(key.owner) has a DNAME record, which redirects all names below it, that of the "
            + "mark of \(key) too; delete the DNAME record, or rename the guest"
    }
}

extension RecordSet {
    /// The largest TTL that DNS allows (RFC 2181 section 8).
    private static let maximumTTLSeconds: UInt32 = 1 << 31 - 1

    /// Throws if the set's type or TTL cannot be written. `server` is for the message.
    package func checkWritable(to server: String) throws(ProviderError) {
        guard RecordType.published.contains(key.type) else {
            throw ProviderError("records of type \(key.type) are not written to \(server)")
        }
        guard ttlSeconds <= Self.maximumTTLSeconds else {
            throw ProviderError(
                "a TTL of \(ttlSeconds) s is more than DNS allows; lower it to "
                    + "\(Self.maximumTTLSeconds) s or less")
        }
    }
}
