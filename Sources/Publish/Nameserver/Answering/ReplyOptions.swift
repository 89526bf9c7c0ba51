import DNSWire
import Glibc

/// The options of an answer's OPT record. Their room is reserved before any record is written.
struct ReplyOptions: BitwiseCopyable {
    private static let headOctets = 4
    private static let cookieOctets = CookieOption.clientOctets + ServerCookie.octets

    private var client: UInt64 = 0
    private var server = ServerCookie(head: 0, hash: 0)
    private var hasCookie = false
    private var identity = UnsafeRawBufferPointer(start: nil, count: 0)
    /// The TCP idle timeout to announce, in units of 100 ms; 0: not sent.
    private var keepalive: UInt16 = 0

    /// The size in octets of the TSIG record, if any, that will follow the answer and that padding
    /// must allow for; `nil` if the answer is not padded.
    private(set) var padsBefore: Int?

    /// The client showed a valid cookie, so its address is not forged.
    private(set) var isKnown = false
    private(set) var octets = 0

    init() {}

    /// Whether the client sent any cookie.
    var answersCookie: Bool { hasCookie }

    mutating func set(_ reply: CookieSecrets.Reply, to option: CookieOption) {
        client = option.client
        server = reply.cookie
        isKnown = reply.isKnown
        hasCookie = true
        octets += Self.headOctets + Self.cookieOctets
    }

    /// Adds the NSID option. The buffer is not copied, so it must outlive this value.
    mutating func set(identity: UnsafeRawBufferPointer) {
        self.identity = identity
        octets += Self.headOctets + identity.count
    }

    mutating func set(keepalive: UInt16) {
        self.keepalive = keepalive
        octets += Self.headOctets + 2
    }

    /// Turns on EDNS padding, allowing for `trailerOctets` after the answer. Reserves only the
    /// option's header, since the amount of padding is known last.
    mutating func pad(before trailerOctets: Int) {
        padsBefore = trailerOctets
        octets += Self.headOctets
    }

    /// Writes an EDNS padding option with `count` zero octets.
    static func writePadding(_ count: Int, to start: UnsafeMutableRawPointer) {
        var place = start
        writeHead(EDNSOptionNumber.padding, octets: count, to: &place)
        memset(place, 0, count)
    }

    /// Octets of the options except padding, which is last.
    var fixedOctets: Int { octets - (padsBefore == nil ? 0 : Self.headOctets) }

    /// Writes the cookie, NSID and keepalive options that are set: `fixedOctets` octets in all.
    func write(to start: UnsafeMutableRawPointer) {
        var place = start
        if hasCookie {
            Self.writeHead(EDNSOptionNumber.cookie, octets: Self.cookieOctets, to: &place)
            place.storeBytes(of: client.littleEndian, as: UInt64.self)
            (place + 8).storeBytes(of: server.head.littleEndian, as: UInt64.self)
            (place + 16).storeBytes(of: server.hash.littleEndian, as: UInt64.self)
            place += Self.cookieOctets
        }
        if !identity.isEmpty, let text = identity.baseAddress {
            Self.writeHead(EDNSOptionNumber.identity, octets: identity.count, to: &place)
            memcpy(place, text, identity.count)
            place += identity.count
        }
        if keepalive > 0 {
            Self.writeHead(EDNSOptionNumber.keepalive, octets: 2, to: &place)
            place.storeBytes(of: keepalive.bigEndian, as: UInt16.self)
        }
    }

    /// The size of an Extended DNS Error option without text.
    static let extendedErrorOctets = headOctets + 2

    /// Writes an Extended DNS Error option, which takes `extendedErrorOctets` octets.
    static func write(_ error: ExtendedError, to start: UnsafeMutableRawPointer) {
        var place = start
        writeHead(EDNSOptionNumber.extendedError, octets: 2, to: &place)
        place.storeBytes(of: error.rawValue.bigEndian, as: UInt16.self)
    }

    private static func writeHead(
        _ code: UInt16, octets: Int, to place: inout UnsafeMutableRawPointer
    ) {
        place.storeBytes(of: code.bigEndian, as: UInt16.self)
        (place + 2).storeBytes(
            of: UInt16(truncatingIfNeeded: octets).bigEndian, as: UInt16.self)
        place += headOctets
    }
}
