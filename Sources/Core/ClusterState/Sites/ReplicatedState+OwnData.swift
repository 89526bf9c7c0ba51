import Inventory
package import Records
import Zones

extension ReplicatedState {
    /// What people have made in this installation beyond what `pipamctl setup` does, which joining
    /// another one would lose: each kind with its number.
    package var ownData: [(kind: OwnData, count: Int)] {
        let redirected = Set(redirectionsOfSetup.map(\.key.owner))
        let statics = zones.statics
        let ofEntries = Set(entries.all.values.flatMap(\.recordKeys))
        let file = fileSettings
        let domains = Set(file.naming.mappings.map(\.domain))
        let counts: [OwnData: Int] = [
            .entry: entries.all.count,
            .record: provisionMetadata.count
                + statics.sets.count {
                    !ofEntries.contains($0.key)
                        && !($0.key.type == .dname && redirected.contains($0.key.owner))
                },
            .claim: claims.count,
            .zone: statics.zones.keys.count { !redirected.contains($0) }
                + (domains.isEmpty ? 0 : file.naming.zones.count { !domains.contains($0) }),
            .signedZone: zones.signed.count,
            .network: file.networks.count
                + configuredSettings.addedNetworks.count { !$0.isOnlyShared },
            .guestEdit: guests.values.count(where: \.isEdited),
            .key: updateKeys.count,
            .provider: file.providerNames.count,
        ]
        return OwnData.allCases.map { ($0, counts[$0] ?? 0) }.filter { $0.count > 0 }
    }

    /// The DNAME records with which setup has redirected former domains, sorted.
    package var redirectionsOfSetup: [RecordSet] {
        zones.statics.zones.keys.sorted().filter { FormerDomains.isRedirectedBySetup($0, in: self) }
            .compactMap { zones.statics.sets[RecordSetKey(owner: $0, type: .dname)] }
    }
}

/// A kind of thing that people make.
package enum OwnData: CaseIterable, Sendable {
    case entry, record, claim, zone, signedZone, network, guestEdit, key, provider
}

extension AddedNetwork {
    /// Whether it says no more than that another pipam is in the network too, which joining ends.
    fileprivate var isOnlyShared: Bool {
        var plain = AddedNetwork(amending: network.pool)
        plain.isShared = true
        return self == plain
    }
}

extension ClusterSettings {
    /// The settings that decide names, and that only home's file can have.
    package var keysOfHome: [String] {
        let ofMappings = naming.mappings.flatMap(\.ruleKeys).filter(
            ["services", "service_record", "public", "reverse"].contains)
        let others = [
            naming.selection.translations.isEmpty ? nil : "ip_map",
            naming.reservedNames.isEmpty ? nil : "dns.reserved_names",
        ]
        return (Set(ofMappings).sorted() + others.compactMap(\.self)).map { "the setting \($0)" }
    }
}
