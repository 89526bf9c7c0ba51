package import Inventory

/// Detects zones of a server that were added, removed or restored from a backup, since their
/// records are no longer those that were written last.
package struct ZoneChanges: Sendable {
    private var serials: [DomainName: UInt32]?
    private var changed: Set<DomainName> = []

    package init() {}

    /// Records all zones of a server with their serials. Returns those that were added, removed or
    /// restored since the last call.
    @discardableResult
    package mutating func recordSerials(_ present: [DomainName: UInt32]) -> Set<DomainName> {
        defer { serials = present }
        guard let serials else { return [] }
        var found = Set(present.keys).symmetricDifference(serials.keys)
        for (zone, serial) in present {
            if let earlier = serials[zone], Self.isEarlier(serial, than: earlier) {
                found.insert(zone)
            }
        }
        changed.formUnion(found)
        return found
    }

    /// Records the serial after a change of ours: a zone restored from a backup may have the one
    /// before.
    package mutating func recordSerial(_ zone: DomainName, serial: UInt32) {
        if let earlier = serials?[zone], Self.isEarlier(serial, than: earlier) {
            changed.insert(zone)
        }
        serials?[zone] = serial
    }

    /// The zones that were added, removed or restored since the last call.
    package mutating func drain() -> Set<DomainName> {
        defer { changed = [] }
        return changed
    }

    /// Whether `serial` precedes `other` in serial number arithmetic (RFC 1982 section 3.2).
    package static func isEarlier(_ serial: UInt32, than other: UInt32) -> Bool {
        Int32(bitPattern: serial &- other) < 0
    }
}
