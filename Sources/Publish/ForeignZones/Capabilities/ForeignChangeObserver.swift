package import Inventory

/// A provider whose surveys show that somebody else has changed a zone, though not what in it.
package protocol ForeignChangeObserver: Actor {
    /// The zones that somebody else has changed since the last call.
    func drainForeignChanges() -> Set<DomainName>
}
