package import Inventory

/// A provider that notices when zones are added, removed or restored, whatever records they have.
package protocol ZoneObserver: Actor {
    /// The zones that were added, removed or set back to an earlier state since the last call.
    func drainChangedZones() -> Set<DomainName>
}
