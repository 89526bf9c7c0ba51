package import Inventory
package import Planning
package import Records

/// A provider that can find out whether pipam may change a zone, without changing it.
package protocol WriteChecking: Actor {
    /// Throws if the server would refuse a write. The zone must have been surveyed.
    ///
    /// - Parameter key: one of our record sets in the zone.
    func checkWriting(_ key: RecordSetKey, in apex: DomainName) async throws(ProviderError)
}
