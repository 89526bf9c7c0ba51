import Inventory
package import Records
package import StateStorage
import Zones

/// A request to another member for its digests of a zone at certain serials.
package struct DigestRequest: Codable, Hashable, Sendable {
    /// How many serials of one zone are asked for.
    package static let serialLimit = 8
    /// How many zones are in one request, and how many are answered.
    static let zoneLimit = 500

    let zone: String
    /// The requested serials, the latest first.
    let serials: [UInt32]
}

/// A member's digests of one zone.
package struct DigestAnswer: Codable, Hashable, Sendable {
    /// The digest at one serial.
    struct Entry: Codable, Hashable, Sendable {
        let serial: UInt32
        /// The digest, in hexadecimal.
        let sum: String
    }

    package let zone: String
    /// The digests at those serials that the member knows.
    let digests: [Entry]
}

extension DigestHistory {
    /// The digest requests for all zones, in batches of `zoneLimit`.
    package var requests: [[DigestRequest]] {
        let all = zones.map { apex in
            DigestRequest(
                zone: "\(apex)",
                serials: latest(of: apex).prefix(DigestRequest.serialLimit).map(\.serial.number))
        }
        return stride(from: 0, to: all.count, by: DigestRequest.zoneLimit).map { start in
            Array(all[start..<min(start + DigestRequest.zoneLimit, all.count)])
        }
    }

    /// This node's answer to another member's requests.
    func answer(_ requests: [DigestRequest]) -> [DigestAnswer] {
        requests.prefix(DigestRequest.zoneLimit).compactMap { request in
            guard let apex = DomainName(request.zone) else { return nil }
            let serials = Set(request.serials.prefix(DigestRequest.serialLimit))
            return DigestAnswer(
                zone: request.zone,
                digests: latest(of: apex).filter { serials.contains($0.serial.number) }.map {
                    DigestAnswer.Entry(serial: $0.serial.number, sum: "\($0.sum)")
                })
        }
    }
}

extension DigestAnswer {
    /// The digests by serial, without invalid ones.
    package var sums: [SerialNumber: Digest128] {
        digests.prefix(DigestRequest.serialLimit).reduce(into: [:]) { sums, entry in
            sums[SerialNumber(entry.serial)] = Digest128(hexadecimal: entry.sum)
        }
    }
}

extension Digest128 {
    /// `nil` for anything but 32 hexadecimal digits.
    fileprivate init?(hexadecimal text: String) {
        guard text.utf8.count == 32, text.utf8.allSatisfy({ $0 != UInt8(ascii: "+") }),
            let high = UInt64(text.prefix(16), radix: 16),
            let low = UInt64(text.suffix(16), radix: 16)
        else { return nil }
        self.init(high: high, low: low)
    }
}
