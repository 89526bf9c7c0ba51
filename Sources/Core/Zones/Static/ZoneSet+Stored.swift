package import Records

extension ZoneSet {
    /// Whether the operator or an update key has this very record, in whichever zone. Checks of new
    /// data let it pass, since an earlier version may have accepted more.
    package func stores(_ data: [UInt8], at key: RecordSetKey) -> Bool {
        statics.sets[key]?.data.contains(data) == true
            || statics.cuts.values.contains { $0[key]?.data.contains(data) == true }
            || provisioned.keyed[key].contains { $0.records.data.contains(data) }
    }
}
