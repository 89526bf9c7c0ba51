import Inventory
import Problems
import Records
import Zones

/// The edits of a running cluster that a backup lacks, among those that a restore carries over.
struct LaterEdits {
    let present: ReplicatedState
    let backup: ReplicatedState

    /// A line for each, sorted within each kind.
    var lines: [String] {
        guests + [entries, claims, provisioned, keys, mutesAndResolvers].flatMap { $0.sorted() }
    }

    private var guests: [String] {
        present.guests.sorted { $0.key < $1.key }.compactMap { id, entry in
            guard entry.awaitedUntilSeconds == nil else { return nil }
            let saved = backup.guest(numbered: id.vmid)
            let overrides = entry.guest.overrides
            var phrases =
                overrides.isEmpty || overrides == saved?.guest.overrides ? [] : overrides.phrases
            if entry.hiding != nil, saved?.hiding == nil { phrases.append("hidden") }
            let name = entry.reported.name.map { " (\($0))" } ?? ""
            return phrases.isEmpty ? nil : "guest \(id)\(name): \(phrases.joined(separator: ", "))"
        }
    }

    private var entries: [String] {
        present.entries.all.values.filter { backup.entries.all[$0.address] != $0 }
            .map { "entry \($0.address)" }
    }

    private var claims: [String] {
        present.claims.filter { backup.claim(of: $0.key, in: $0.pool)?.address != $0.address }
            .map { "claim of \($0.scopedAddress) for \($0.key)" }
    }

    private var provisioned: [String] {
        let reservations = Set(present.reservations).subtracting(backup.reservations)
        let records = present.provisionMetadata.keys.filter {
            present.zones.provisioned[$0] != backup.zones.provisioned[$0]
        }
        return reservations.map { "Foreman's reservation of \($0.address)" }
            + records.map { "Foreman's record \($0.owner) \($0.type)" }
    }

    private var keys: [String] {
        let keys = present.updateKeys.values.filter {
            backup.updateKeys[$0.name]?.rights != $0.rights
        }
        let saved = Set(backup.zones.provisioned.keyed.all.map(\.records))
        let sets = present.zones.provisioned.keyed.all.filter { !saved.contains($0.records) }
        return keys.map { "key \($0.name)" }
            + RemovedKeys.names(of: backup, in: present).map { "key \($0), which was removed" }
            + sets.map {
                "record \($0.records.key.owner) \($0.records.key.type) of key \($0.keyName)"
            }
    }

    private var mutesAndResolvers: [String] {
        let mutes = Set(present.mutes.sorted).subtracting(backup.mutes.sorted)
        let resolvers = Set(present.resolvers.all.map(\.endpoint))
            .subtracting(backup.resolvers.all.map(\.endpoint))
        return mutes.map { "muted problem \($0)" } + resolvers.map { "watched resolver \($0)" }
    }
}
