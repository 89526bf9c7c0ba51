package import Inventory

/// Detects zones with a serial that our own writes do not explain: somebody else wrote to the zone,
/// emptied it, or made it anew.
package struct SerialWatch: Sendable {
    /// The serial that each zone has if nobody else has changed it.
    private var expected: [DomainName: UInt32] = [:]
    private var changed: Set<DomainName> = []

    package init() {}

    /// Records the serial that a zone has now.
    package mutating func see(_ serial: UInt32, of zone: DomainName) {
        if let known = expected.updateValue(serial, forKey: zone), known != serial {
            changed.insert(zone)
        }
    }

    /// Records a write of ours, with the serials before and after it if the server tells them.
    ///
    /// Otherwise it is taken to add one. Asking afterwards would hide what others wrote meanwhile,
    /// whereas a wrong guess only costs a comparison.
    package mutating func recordWrite(
        to zone: DomainName, from old: UInt32? = nil, to new: UInt32? = nil
    ) {
        if let old { see(old, of: zone) }
        expected[zone] = new ?? expected[zone].map { $0 &+ 1 }
    }

    /// Forgets a zone that the server no longer has.
    package mutating func forget(_ zone: DomainName) {
        expected[zone] = nil
        changed.remove(zone)
    }

    /// The zones that somebody else has changed since the last call.
    package mutating func drain() -> Set<DomainName> {
        defer { changed = [] }
        return changed
    }
}
