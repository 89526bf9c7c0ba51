import CNetlink
import Inventory

/// An entry of the kernel's neighbour table: the MAC address that an IP address was last seen with.
struct Neighbour: Hashable {
    /// The host's link on which it was seen.
    let link: Int32
    let address: IPAddress
    let mac: MACAddress
    /// How long ago it was confirmed, in hundredths of a second.
    let age: UInt32

    /// The states of entries that somebody answered for, lately or a while ago. Entries that were
    /// set by hand or by a routing protocol do not count.
    private static let answeredStates = UInt16(NUD_REACHABLE | NUD_STALE | NUD_DELAY | NUD_PROBE)

    /// Reads the body of an RTM_NEWNEIGH; `nil` for an entry that nobody answered for.
    init?(_ body: ArraySlice<UInt8>) {
        guard let link = body.i32(at: 4), let state = body.u16(at: 8),
            state & Self.answeredStates != 0
        else {
            return nil
        }
        var address: IPAddress?
        var mac: MACAddress?
        var age = UInt32.max
        for (type, value) in NetlinkAttributes(body, after: 12) {
            switch type {
            case Int(NDA_DST): address = IPAddress(octets: value)
            case Int(NDA_LLADDR): mac = MACAddress(octets: value)
            case Int(NDA_CACHEINFO): age = value.u32() ?? age
            default: break
            }
        }
        guard let address, let mac else { return nil }
        self.init(link: link, address: address, mac: mac, age: age)
    }

    init(link: Int32, address: IPAddress, mac: MACAddress, age: UInt32) {
        self.link = link
        self.address = address
        self.mac = mac
        self.age = age
    }

    /// Reads the address of an RTM_NEWNEIGH that the kernel is asking for; `nil` for any other.
    static func unanswered(_ body: ArraySlice<UInt8>) -> IPAddress? {
        guard body.u16(at: 8) == UInt16(NUD_INCOMPLETE) else { return nil }
        return NetlinkAttributes(body, after: 12).first { $0.type == Int(NDA_DST) }
            .flatMap { IPAddress(octets: $0.value) }
    }

    /// Reads by which port a bridge reaches a MAC address, from the body of an RTM_NEWNEIGH of
    /// AF_BRIDGE.
    static func port(_ body: ArraySlice<UInt8>) -> Int32? { body.i32(at: 4) }
}
