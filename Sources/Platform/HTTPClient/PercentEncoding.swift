extension String {
    /// The text as a part of a URL's path or query (RFC 3986 section 2.1).
    ///
    /// - Parameter kept: characters that are not encoded, besides letters, digits and "-._~".
    package func percentEncoded(keeping kept: String = "") -> String {
        let digits = Array("0123456789ABCDEF".utf8)
        let plain = Set("-._~".utf8).union(kept.utf8)
        var octets: [UInt8] = []
        for octet in utf8 {
            switch octet {
            case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
                UInt8(ascii: "0")...UInt8(ascii: "9"):
                octets.append(octet)
            case _ where plain.contains(octet): octets.append(octet)
            default:
                octets += [UInt8(ascii: "%"), digits[Int(octet >> 4)], digits[Int(octet & 15)]]
            }
        }
        return String(decoding: octets, as: UTF8.self)
    }
}
