package import Planning
package import Records

/// Stores ownership marks for DNS hosting services that cannot store TXT records.
package protocol MarkStore: Sendable {
    /// The texts of marks, as they would be in TXT records, by the set that they mark.
    func marks() async -> [RecordSetKey: String]

    /// Keeps marks, and forgets those whose text is empty. The sets that they mark may be written
    /// once this returns.
    func keep(
        _ marks: [RecordSetKey: String], stamp: FencingStamp
    ) async throws(ProviderError)
}
