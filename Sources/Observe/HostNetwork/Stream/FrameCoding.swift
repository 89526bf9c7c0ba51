import Inventory
import ProxmoxGuests

/// Writes a frame: numbers in host byte order, since both ends are on one host; texts and lists
/// with their length before them.
struct FrameWriter {
    private var octets: [UInt8] = []

    init(kind: UInt8, number: UInt32) {
        put(UInt32(0))
        put(number)
        put(kind)
    }

    /// The frame, with its length.
    var finished: [UInt8] {
        var octets = octets
        withUnsafeBytes(of: UInt32(octets.count)) { octets.replaceSubrange(0..<4, with: $0) }
        return octets
    }

    mutating func put(_ value: some FixedWidthInteger) {
        withUnsafeBytes(of: value) { octets.append(contentsOf: $0) }
    }

    mutating func put(_ flag: Bool) { put(UInt8(flag ? 1 : 0)) }

    mutating func put(_ text: String) {
        put(UInt32(text.utf8.count))
        octets.append(contentsOf: text.utf8)
    }

    mutating func put<Element>(
        _ list: some Collection<Element>, _ write: (inout Self, Element) -> Void
    ) {
        put(UInt32(list.count))
        for element in list { write(&self, element) }
    }

    mutating func put<Value>(named values: [String: Value], _ write: (inout Self, Value) -> Void) {
        put(values) { writer, entry in
            writer.put(entry.key)
            write(&writer, entry.value)
        }
    }

    mutating func put(_ locations: GuestLocations) {
        put(locations.hasQuorum)
        let names = Set(locations.nodes.values).sorted()
        put(names) { $0.put($1) }
        let numbers = Dictionary(uniqueKeysWithValues: zip(names, UInt16(0)...))
        put(locations.nodes) { writer, place in
            writer.put(place.key)
            writer.put(numbers[place.value] ?? 0)
        }
    }

    mutating func put(_ guest: HostGuest) {
        put(guest.vmid)
        put(guest.kind == .lxc)
        put(guest.isRunning)
        put(named: guest.settings) { $0.put($1) }
        put(guest.pool ?? "")
        put(guest.containerInterfaces != nil)
        put(guest.containerInterfaces ?? []) { $0.put($1) }
        put(named: guest.attachments) { $0.put($1) }
        put(named: guest.assigned) { $0.put($1) { $0.put($1) } }
        put(named: guest.neighbours) { $0.put($1) }
        put(named: guest.heard) { $0.put($1) }
    }

    private mutating func put(_ interface: ObservedInterface) {
        put(interface.name)
        put(interface.mac?.bits ?? 0)
        put(interface.addresses) { $0.put($1) }
    }

    mutating func put(_ address: InterfaceAddress) {
        let octets = address.address.octets
        put(UInt8(octets.count))
        self.octets += octets
        put(UInt8(address.prefixLength))
    }

    private mutating func put(_ attachment: Attachment) {
        put(attachment.bridge ?? "")
        put(attachment.vlan?.number ?? 0)
        put(vlans: attachment.trunks)
        put(attachment.uplinks) { $0.put($1) }
        put(attachment.path) { $0.put($1) }
        put(attachment.doubt ?? "")
        put(attachment.linkLosingReplies ?? "")
    }
}

/// Reads what `FrameWriter` wrote, and never past its end.
struct FrameReader {
    private var rest: ArraySlice<UInt8>

    init(_ content: ArraySlice<UInt8>) { rest = content }

    var isAtEnd: Bool { rest.isEmpty }

    private mutating func readOctets(_ count: Int) throws(FrameError) -> ArraySlice<UInt8> {
        guard count <= rest.count else { throw .malformed }
        defer { rest = rest.dropFirst(count) }
        return rest.prefix(count)
    }

    mutating func u8() throws(FrameError) -> UInt8 {
        guard let octet = rest.popFirst() else { throw .malformed }
        return octet
    }

    mutating func flag() throws(FrameError) -> Bool { try u8() == 1 }

    mutating func u16() throws(FrameError) -> UInt16 {
        guard let value = try readOctets(2).u16() else { throw .malformed }
        return value
    }

    mutating func u32() throws(FrameError) -> UInt32 {
        guard let value = try readOctets(4).u32() else { throw .malformed }
        return value
    }

    mutating func u64() throws(FrameError) -> UInt64 {
        try readOctets(8).withUnsafeBytes { $0.loadUnaligned(as: UInt64.self) }
    }

    mutating func text() throws(FrameError) -> String {
        String(decoding: try readOctets(Int(try u32())), as: UTF8.self)
    }

    mutating func optionalText() throws(FrameError) -> String? {
        let text = try text()
        return text.isEmpty ? nil : text
    }

    /// Reads a count and that many elements. Each takes at least a byte, so a count above the
    /// remaining bytes is refused.
    mutating func list<Element>(
        _ read: (inout Self) throws(FrameError) -> Element
    ) throws(FrameError) -> [Element] {
        let count = Int(try u32())
        guard count <= rest.count else { throw .malformed }
        var elements: [Element] = []
        for _ in 0..<count { elements.append(try read(&self)) }
        return elements
    }

    /// Reads a dictionary with string keys.
    mutating func dictionary<Value>(
        _ read: (inout Self) throws(FrameError) -> Value
    ) throws(FrameError) -> [String: Value] {
        let pairs = try list { reader throws(FrameError) in (try reader.text(), try read(&reader)) }
        return Dictionary(pairs) { $1 }
    }

    mutating func texts() throws(FrameError) -> [String: String] {
        try dictionary { reader throws(FrameError) in try reader.text() }
    }

    mutating func locations() throws(FrameError) -> GuestLocations {
        let hasQuorum = try flag()
        let names = try list { reader throws(FrameError) in try reader.text() }
        let locations = try list { reader throws(FrameError) in
            (vmid: try reader.u32(), node: Int(try reader.u16()))
        }
        var nodes: [UInt32: String] = [:]
        for place in locations {
            guard names.indices.contains(place.node) else { throw .malformed }
            nodes[place.vmid] = names[place.node]
        }
        return GuestLocations(nodes: nodes, hasQuorum: hasQuorum)
    }

    mutating func guest() throws(FrameError) -> HostGuest {
        let vmid = try u32()
        let kind: Guest.Kind = try flag() ? .lxc : .qemu
        let isRunning = try flag()
        let settings = try texts()
        let pool = try optionalText()
        let isKnownInside = try flag()
        let inside = try list { reader throws(FrameError) in try reader.interface() }
        return HostGuest(
            vmid: vmid, kind: kind, settings: settings, pool: pool, isRunning: isRunning,
            inside: isKnownInside ? inside : nil,
            attachments: try dictionary { reader throws(FrameError) in try reader.attachment() },
            assigned: try dictionary { reader throws(FrameError) in
                try reader.list { reader throws(FrameError) in try reader.address() }
            },
            neighbours: try dictionary { reader throws(FrameError) in try reader.address() },
            heard: try dictionary { reader throws(FrameError) in try reader.heardPort() })
    }

    private mutating func interface() throws(FrameError) -> ObservedInterface {
        let name = try text()
        let mac = try u64()
        let addresses = try list { reader throws(FrameError) in try reader.address() }
        return ObservedInterface(
            name: name, mac: mac == 0 ? nil : MACAddress(bits: mac), addresses: addresses)
    }

    mutating func address() throws(FrameError) -> InterfaceAddress {
        let octets = try readOctets(Int(try u8()))
        let length = Int(try u8())
        guard let address = IPAddress(octets: octets),
            let found = InterfaceAddress(address, prefixLength: length)
        else { throw .malformed }
        return found
    }

    private mutating func attachment() throws(FrameError) -> Attachment {
        let bridge = try optionalText()
        let vlan = VLANID(Int(try u16()))
        let trunks = try vlans()
        var attachment = Attachment(
            bridge: bridge, vlan: vlan, trunks: trunks,
            uplinks: try list { reader throws(FrameError) in try reader.text() },
            path: try list { reader throws(FrameError) in try reader.text() },
            doubt: try optionalText())
        attachment.linkLosingReplies = try optionalText()
        return attachment
    }
}
