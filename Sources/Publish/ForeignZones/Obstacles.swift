import Inventory
package import Records

/// Finds out why a record set cannot be written to a zone: another zone answers for its name, or
/// its mark has no room.
package struct Obstacles: Sendable {
    private let cuts: Cuts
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
