package import Inventory
import ProxmoxGuests

/// A message from the observer to the agent (not an Ethernet frame). A stream starts with a
/// snapshot of the host, from `begin` to `complete`, and continues with changes. If the stream
/// breaks, everything received on it is void.
package enum HostFrame: Hashable, Sendable {
    /// Starts the full state, with this host's Proxmox node name.
    case begin(node: String)
    case locations(GuestLocations)
    /// The zones of Proxmox's own networks, by vnet.
    case zones([String: String])
    /// The vnets and subnets of SDN. Not sent before their file could be read.
    case sdnLayout(SDNLayout)
    /// The entries of SDN's IPAM. Not sent before their file could be read.
    case sdnEntries([SDNEntry.Key: SDNEntry])
    /// The host's own links.
    case links(HostLinks)
    /// A guest of this host as it is now; replaces what was sent of it before.
    case guest(HostGuest)
    /// A guest of another host, from its configuration. Sent only to clients that asked for it.
    case remoteGuest(node: String, HostGuest)
    /// The guest is not on this host any more. If it still exists, `locations` says where.
    case departed(vmid: UInt32)
    /// Ends the full state; changes follow.
    case complete
    /// The observer works. `problem` says what it cannot see and why, and is empty if it sees
    /// everything. This is sent regularly, even if nothing changes.
    case heartbeat(problem: String)
    /// Why a port or bridge that the agent asked for is not listened on; empty if all are.
    case listening(problem: String)
    /// Who has sent ARP since the last such frame, by bridge. A slow client misses some.
    case arpSightings([String: [BridgeSighting]])
    case scanResult(ARPScanResult)
    /// The router advertisements since the last such frame. A slow client misses some.
    case routerAdvertisements([LinkPrefix.Link: [RouterAdvertisement]])
    /// The links on which router advertisements would be heard.
    case routerLinks(Set<LinkPrefix.Link>)

    /// The version of this format; it has to be the same at both ends.
    static let version: UInt8 = 13
    /// A longer frame ends the stream. The largest possible guest takes 2 MiB.
    static let maximumOctets = 4 << 20
    /// The size of the header, which holds the length, the sequence number and the kind.
    static let headerOctets = 9

    private var kind: UInt8 {
        switch self {
        case .begin: 1
        case .locations: 2
        case .guest: 3
        case .departed: 4
        case .complete: 5
        case .heartbeat: 6
        case .zones: 7
        case .sdnLayout: 20
        case .sdnEntries: 21
        case .links: 8
        case .remoteGuest: 9
        case .listening: 10
        case .arpSightings: 11
        case .scanResult: 12
        case .routerAdvertisements: 13
        case .routerLinks: 14
        }
    }

    /// Encodes the frame with its sequence number in the stream, counted from 0.
    func encoded(number: UInt32) -> [UInt8] {
        var writer = FrameWriter(kind: kind, number: number)
        switch self {
        case .begin(let node):
            writer.put(Self.version)
            writer.put(node)
        case .locations(let locations): writer.put(locations)
        case .zones(let zones): writer.put(named: zones) { $0.put($1) }
        case .sdnLayout(let layout): writer.put(layout)
        case .sdnEntries(let entries): writer.put(entries.values) { $0.put($1) }
        case .links(let links): writer.put(links)
        case .guest(let guest): writer.put(guest)
        case .remoteGuest(let node, let guest):
            writer.put(node)
            writer.put(guest)
        case .departed(let vmid): writer.put(vmid)
        case .complete: break
        case .arpSightings(let heard): writer.put(heard)
        case .scanResult(let scan): writer.put(scan)
        case .routerAdvertisements(let heard): writer.put(heard)
        case .routerLinks(let links): writer.put(links) { $0.put(link: $1) }
        case .heartbeat(let problem), .listening(let problem): writer.put(problem)
        }
        return writer.finished
    }

    /// Reads what follows the header.
    init(kind: UInt8, _ content: ArraySlice<UInt8>) throws(FrameError) {
        var reader = FrameReader(content)
        switch kind {
        case 1:
            let version = try reader.u8()
            guard version == Self.version else { throw .otherVersion(version) }
            self = .begin(node: try reader.text())
        case 2: self = .locations(try reader.locations())
        case 3: self = .guest(try reader.guest())
        case 4: self = .departed(vmid: try reader.u32())
        case 5: self = .complete
        case 6: self = .heartbeat(problem: try reader.text())
        case 7: self = .zones(try reader.texts())
        case 20: self = .sdnLayout(try reader.sdnLayout())
        case 21: self = .sdnEntries(try reader.sdnEntries())
        case 8: self = .links(try reader.links())
        case 9: self = .remoteGuest(node: try reader.text(), try reader.guest())
        case 10: self = .listening(problem: try reader.text())
        case 11: self = .arpSightings(try reader.bridgeSightings())
        case 12: self = .scanResult(try reader.scanResult())
        case 13: self = .routerAdvertisements(try reader.advertisements())
        case 14: self = .routerLinks(try reader.routerLinks())
        default: throw .malformed
        }
        guard reader.isAtEnd else { throw .malformed }
    }
}

/// Why the observer's stream cannot be read any further.
package enum FrameError: Error, Hashable, CustomStringConvertible {
    /// Octets that make no frame.
    case malformed
    /// A frame is missing.
    case sequenceGap
    /// The other end is of another version.
    case otherVersion(UInt8)

    package var description: String {
        switch self {
        case .malformed: "it sent a malformed message"
        case .sequenceGap: "a part of what it sent is missing"
        case .otherVersion(let version): "it speaks version \(version), not \(HostFrame.version)"
        }
    }
}

/// Decodes the observer's byte stream into frames.
package struct FrameDecoder: Sendable {
    private var octets: [UInt8] = []
    /// How many of these octets were read.
    private var position = 0
    private var number: UInt32 = 0

    /// Creates a decoder. Each connection needs a new one, since frames are numbered.
    package init() {}

    /// Adds octets that have arrived.
    package mutating func append(_ new: some Collection<UInt8>) {
        if position > 0 {
            octets.removeFirst(position)
            position = 0
        }
        octets += new
    }

    /// The next frame; `nil` if more octets have to arrive first. After an error nothing more can
    /// be read.
    package mutating func next() throws(FrameError) -> HostFrame? {
        let rest = octets[position...]
        guard let length = rest.u32(at: 0).map(Int.init) else { return nil }
        guard (HostFrame.headerOctets...HostFrame.maximumOctets).contains(length) else {
            throw .malformed
        }
        guard rest.count >= length, let found = rest.u32(at: 4), let kind = rest.u8(at: 8) else {
            return nil
        }
        guard found == number else { throw .sequenceGap }
        number &+= 1
        position += length
        return try HostFrame(
            kind: kind, rest.prefix(length).dropFirst(HostFrame.headerOctets))
    }
}
