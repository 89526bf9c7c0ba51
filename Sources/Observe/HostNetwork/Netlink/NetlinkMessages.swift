import CNetlink

/// One message of a datagram from the kernel (netlink(7)). Nothing is read beyond the length that
/// each part gives for itself.
struct NetlinkMessage {
    /// The type, such as `RTM_NEWLINK`.
    let type: Int
    let flags: Int
    /// The number of the request that it answers.
    let sequence: UInt32
    let body: ArraySlice<UInt8>

    /// The length of a message's header.
    static let headerOctets = 16

    /// The messages of a datagram, up to the first that is longer than what is left.
    static func all(in datagram: ArraySlice<UInt8>) -> [NetlinkMessage] {
        var messages: [NetlinkMessage] = []
        var rest = datagram
        while let length = rest.u32(at: 0).map(Int.init), length >= headerOctets,
            length <= rest.count, let type = rest.u16(at: 4), let flags = rest.u16(at: 6),
            let sequence = rest.u32(at: 8)
        {
            let body = rest.prefix(length).dropFirst(headerOctets)
            messages.append(
                NetlinkMessage(
                    type: Int(type), flags: Int(flags), sequence: sequence, body: body))
            rest = rest.dropFirst(length.aligned)
        }
        return messages
    }
}

/// Iterates over the netlink attributes that follow a header, or are inside another attribute.
struct NetlinkAttributes: Sequence, IteratorProtocol {
    private var rest: ArraySlice<UInt8>

    /// The two highest bits say how the content is written, not what it is (NLA_TYPE_MASK).
    private static let typeMask: UInt16 = 0x3FFF
    private static let headerOctets = 4

    /// Starts at the first attribute, which follows a header of `headerOctets` bytes.
    init(_ octets: ArraySlice<UInt8>, after headerOctets: Int = 0) {
        rest = octets.dropFirst(headerOctets.aligned)
    }

    /// The next one; `nil` at the end, and before one that is longer than what is left.
    mutating func next() -> (type: Int, value: ArraySlice<UInt8>)? {
        guard let length = rest.u16(at: 0).map(Int.init), let type = rest.u16(at: 2),
            length >= Self.headerOctets, length <= rest.count
        else { return nil }
        defer { rest = rest.dropFirst(length.aligned) }
        return (Int(type & Self.typeMask), rest.prefix(length).dropFirst(Self.headerOctets))
    }
}

extension Int {
    /// Rounded up to a multiple of four bytes, the alignment of netlink messages and attributes.
    var aligned: Int { (self + 3) & ~3 }
}

/// Numbers in host byte order, which is how the kernel writes them; `nil` where there are too few
/// octets.
extension ArraySlice<UInt8> {
    func u8(at offset: Int = 0) -> UInt8? {
        offset < count ? self[startIndex + offset] : nil
    }

    func u16(at offset: Int = 0) -> UInt16? {
        guard offset + 2 <= count else { return nil }
        return withUnsafeBytes { $0.loadUnaligned(fromByteOffset: offset, as: UInt16.self) }
    }

    func u32(at offset: Int = 0) -> UInt32? {
        guard offset + 4 <= count else { return nil }
        return withUnsafeBytes { $0.loadUnaligned(fromByteOffset: offset, as: UInt32.self) }
    }

    func i32(at offset: Int = 0) -> Int32? { u32(at: offset).map(Int32.init(bitPattern:)) }

    /// The bytes up to the first NUL, as a string.
    var text: String { String(decoding: prefix { $0 != 0 }, as: UTF8.self) }
}
