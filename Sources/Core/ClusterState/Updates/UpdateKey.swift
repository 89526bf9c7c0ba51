package import Inventory
package import Records
package import Zones

/// A TSIG key with which a client may write records by dynamic updates (RFC 2136).
package struct UpdateKey: Hashable, Sendable {
    /// One label, which is also the key's name in signatures.
    package let name: String
    /// The kind of client that it was made for, such as "kea".
    package var client = ""
    /// The secret, encrypted with one of the cluster's.
    package var sealedSecret: [UInt8] = []
    /// The names at and below which the key may write.
    package var subtrees: [DomainName] = []
    /// The networks at and below whose reverse names the key may write.
    package var networks: [CIDR] = []
    package var types: [RecordType] = []
    /// Whether the key may write TXT records only at the names of ACME challenges.
    package var isForChallenges = false
    /// Prefixes of labels directly below its zones' apexes where the key may also write TXT.
    package var apexPrefixes: [String] = []
    /// Whether hashes may stand between such a label and the apex, as in `_dw-p.HASH.HASH.ZONE`.
    package var allowsHashLabels = false

    /// How many keys there can be.
    package static let limit = 64
    /// How many zones a key can be given, and how many networks.
    package static let scopeLimit = 256
    /// The most record sets that one key can have.
    package static let setLimit = 10_000
    /// The most data in all sets of a key.
    package static let dataLimitOctets = 4 << 20
    /// The largest size of one record set in a DNS response, in bytes.
    package static let setLimitOctets = 16 << 10
    /// The types that a key can be given.
    package static let possibleTypes: [RecordType] = KeyedRecords.types

    package init(name: String) { self.name = name }

    /// Whether its client writes nothing but ACME challenges, also at the targets of aliases.
    var isOfACMEClient: Bool { client == "certbot" || client == "traefik" }

    /// Whether it may transfer the zones that it writes to. Getting a certificate needs no list of
    /// all names.
    package var mayTransfer: Bool { !isOfACMEClient && client != "proxmox" }

    /// The key without its secret.
    package var rights: UpdateKey {
        var key = self
        key.sealedSecret = []
        return key
    }

    /// The sets that were written under this key's name, and that its rights do not cover.
    func forbiddenSets(in zones: ZoneSet) -> [KeyedSet] {
        zones.provisioned.keyed.all.filter { set in
            let key = set.records.key
            return set.keyName == name
                && !mayWrite(
                    key.type, at: key.owner, in: zones.apex(of: key.owner) ?? .root, by: zones.rules
                )
        }
    }

    /// The zones that the key may write to.
    package func apexes(in zones: ZoneSet) -> Set<DomainName> {
        let nested = zones.zones.keys.filter {
            $0 != zones.catalog && subtrees.contains(where: $0.isAtOrBelow)
        }
        let reverse = zones.reverseNetworks.filter { zone in
            networks.contains { $0.contains(zone.network) || zone.network.contains($0) }
        }
        return Set(subtrees.compactMap { zones.apex(of: $0) } + nested + reverse.map(\.apex))
    }

    /// Whether it may change a set in a zone.
    ///
    /// - Parameter type: `nil` for all its own sets at the name.
    package func mayWrite(
        _ type: RecordType?, at name: DomainName, in apex: DomainName, by rules: DerivationRules
    ) -> Bool {
        if let type, !types.contains(type) { return false }
        if type == .txt, isForChallenges, !name.isOfChallenge { return false }
        if name.isReverse {
            // It would stand beside a guest's PTR record.
            guard type != .cname else { return false }
            let addresses = name.selfAndAncestors.compactMap {
                IPAddress(reverseName: $0, by: rules)
            }
            if let address = addresses.first, networks.contains(where: { $0.contains(address) }) {
                return true
            }
        }
        if subtrees.contains(where: name.isAtOrBelow) { return true }
        let labels = name.labels.dropLast(apex.labels.count)
        guard (type ?? .txt) == .txt, name.isAtOrBelow(apex), let label = labels.first,
            labels.dropFirst().allSatisfy({ allowsHashLabels && Self.isHash($0) })
        else { return false }
        return subtrees.contains { $0.isAtOrBelow(apex) }
            && apexPrefixes.contains { label.starts(with: $0.utf8) }
    }

    /// Whether a label is at least eight hex digits. A shorter one such as `db` may be a real name,
    /// which a record below it would hide from a wildcard.
    private static func isHash(_ label: ArraySlice<UInt8>) -> Bool {
        label.count >= 8 && label.allSatisfy("0123456789abcdef".utf8.contains)
    }
}
