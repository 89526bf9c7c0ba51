import ClusterState
import Inventory
import Records
import TestSupport
import Zones

/// Requests for provisioned hosts, with names that guests and static records have too.
enum RandomProvisions {
    private static let names = ["web1", "web2", "db", "www", "host1"]

    static func command(_ random: inout RandomInventory) -> Command.Body {
        let address = random.address()
        let mac = MACAddress(bits: UInt64(random.number(in: 1...12))).map(ClaimKey.mac)
        let key = random.oneIn(3) ? .token("ipam \(address)") : mac ?? .token("none")
        guard let subnet = CIDR(address, prefixLength: address.bitWidth / 2) else {
            preconditionFailure("a network around \(address)")
        }
        let pool = ClaimPool(subnet)
        return switch random.number(in: 0...5) {
        case 0:
            .freeAddress(
                ReservationRemoval(random.oneIn(2) ? .key(key) : .address(address), in: pool))
        case 1, 2:
            .reserveAddress(
                Reservation(pool: pool, key: key, address: address, requester: "foreman"),
                acceptsOffer: random.oneIn(2))
        default: .provisionRecord(record(&random, address))
        }
    }

    private static func record(
        _ random: inout RandomInventory, _ address: IPAddress
    ) -> RecordProvision {
        let text = names[random.number(in: 0...names.count - 1)] + ".example.com"
        guard let name = DomainName(text) else { preconditionFailure("\(text) is a name") }
        let type: RecordType = random.oneIn(6) ? .cname : address.recordType
        let data = type == .cname ? name.wire : address.octets
        return RecordProvision(
            RecordSetKey(owner: name, type: type), data: random.oneIn(4) ? nil : data,
            requester: "foreman")
    }
}
