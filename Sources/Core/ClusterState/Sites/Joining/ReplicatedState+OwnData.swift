import Inventory
import Problems
import Records
import Zones

extension ReplicatedState {
    /// What people have made in this installation beyond what `pipamctl setup` does: each kind that
    /// there is, with its number.
    package var ownData: [(kind: OwnData, count: Int)] {
        let statics = zones.statics
        let redirected = statics.zones.keys.filter {
            FormerDomains.isRedirectedBySetup($0, in: self)
        }
        let ofEntries = Set(entries.all.values.flatMap(\.recordKeys))
        let ofOperator = statics.sets.count {
            !ofEntries.contains($0.key)
                && !($0.key.type == .dname && redirected.contains($0.key.owner))
        }
        let counts: [OwnData: Int] = [
            .entry: entries.all.count,
            .record: ofOperator + provisionMetadata.count + zones.provisioned.keyed.all.count,
            .zone: statics.zones.count - redirected.count,
            .claim: claims.count,
            .network: fileSettings.networks.count
                + configuredSettings.addedNetworks.count { !$0.isOnlyShared },
            .guestEdit: guests.values.count(where: \.isEdited),
            .key: updateKeys.count,
            .mute: mutes.count,
        ]
        return OwnData.allCases.map { ($0, counts[$0] ?? 0) }.filter { $0.count > 0 }
    }

    /// Takes out what another pipam has no use for, and all secrets.
    package mutating func trimForJoining() {
        trimForBackup()
        removeGuestNotes()
        secrets = []
        revisions = []
        proposalLedgers = [:]
        staticIndex.zoneChanges = [:]
        staticIndex.stagedImports = [:]
        replaceKeySecrets(by: [:])
    }

    /// Gives the keys for dynamic updates these encrypted secrets, by name, and the others none.
    package mutating func replaceKeySecrets(by sealed: [String: [UInt8]]) {
        for name in updateKeys.keys { updateKeys[name]?.sealedSecret = sealed[name] ?? [] }
    }
}

/// A kind of thing that people make.
package enum OwnData: CaseIterable, Sendable {
    case entry, record, zone, claim, network, guestEdit, key, mute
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
        return (Set(ofMappings).sorted() + others.compactMap(\.self))
    }
}
