package import Inventory
package import Zones

/// The digests of each zone at its latest serials. Nodes apply changes at different moments, so
/// they can only compare a serial that both still know.
package struct DigestHistory: Sendable {
    /// How many serials of a zone are kept: eight seconds' worth at four changes a second.
    static let serialLimit = 32

    private var digests: [DomainName: [ZoneDigest]] = [:]

    /// Records the digest of a zone as it is now; `nil` if the zone was removed.
    mutating func recordDigest(_ apex: DomainName, _ digest: ZoneDigest?) {
        guard let digest else {
            digests[apex] = nil
            return
        }
        var known = digests.removeValue(forKey: apex) ?? []
        if known.last?.serial == digest.serial { known.removeLast() }
        known.append(digest)
        if known.count > Self.serialLimit { known.removeFirst() }
        digests[apex] = known
    }

    /// The digests of a zone, the latest first.
    package func latest(of apex: DomainName) -> [ZoneDigest] { digests[apex]?.reversed() ?? [] }

    /// The zones that have digests, sorted.
    package var zones: [DomainName] { digests.keys.sorted() }
}
