import Inventory
import Records

@testable import Signing

extension SignatureRecord {
    /// Reads record data; `nil` if it is not an RRSIG record's.
    init?(_ data: [UInt8]) {
        guard data.count > Self.fixedOctets else { return nil }
        var end = Self.fixedOctets
        while end < data.count, data[end] != 0 { end += 1 + Int(data[end]) }
        guard end < data.count, let signer = DomainName(wire: data[Self.fixedOctets...end]) else {
            return nil
        }
        self.init(
            type: RecordType(rawValue: UInt16(networkOctets: data[0..<2])), algorithm: data[2],
            labels: data[3], originalTTLSeconds: UInt32(networkOctets: data[4..<8]),
            expiration: UInt32(networkOctets: data[8..<12]),
            inception: UInt32(networkOctets: data[12..<16]),
            tag: UInt16(networkOctets: data[16..<18]), signer: signer,
            signature: Array(data[(end + 1)...]))
    }

    /// The RRSIG record's data in wire form.
    var data: [UInt8] { prefix + signature }
}
