import Inventory
import Nameserver
import Records
import TestSupport
import Zones

/// Zones whose guests move all the time, with everything from claims to journals as on a node, but
/// without the log. Change n gives guest n % guests the address n + 1, so that an address alone
/// shows whether it was ever right.
final class SoakRun {
    private let store: ZoneStore
    private let guests: Int
    private var zone = ChangingZone()
    private var number = 0

    /// Gives every guest its first address.
    init(guests: Int, store: ZoneStore) throws {
        self.store = store
        self.guests = guests
        try store.publish(zone.zones.replacements)
        for _ in 0..<guests { move() }
        try publish()
    }

    /// Makes changes, each a version of its own; returns how many there were in all, and the zone's
    /// serial.
    func change(count: Int) throws -> (number: Int, serial: UInt32) {
        for _ in 0..<count {
            move()
            try publish()
        }
        return (number, zone.serial.number)
    }

    private func move() {
        zone.set(number % guests, address: number + 1)
        number += 1
    }

    private func publish() throws {
        let changes = zone.commit()
        store.keep(zone.zones.journals.mapValues { .some($0) })
        try store.publish(changes)
    }

    /// Settings by which secondaries at these ports get notices, and anybody here may copy zones.
    static func transfers(ports: [UInt16]) -> TransferSettings {
        var settings = TransferSettings()
        settings.networks = [CIDR("127.0.0.0/8")].compactMap(\.self)
        settings.secondaries = ports.compactMap { port in
            IPAddress("127.0.0.1").map {
                TransferSettings.Secondary(endpoint: Endpoint(address: $0, port: port))
            }
        }
        return settings
    }
}
