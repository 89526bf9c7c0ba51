import ForeignZones
import Inventory
import Planning
import Records

/// The record sets of a `ZoneCopy`, at some names or all, with who owns each and what keeps ours
/// from being written.
struct ZoneView {
    /// All record sets at the names, except marks whose set exists.
    let entries: [RecordSetKey: FoundEntry<RecordSet>]
    /// The TXT ownership marks, or what occupies their names, keyed by the marked record set.
    let registry: [RecordSetKey: RegistryEntry]
    /// What keeps our sets out of the zone.
    let obstacles: Obstacles

    /// Reads the record sets at the names `places`, or at all names if that is `nil`. Our orphaned
    /// marks for those names are included.
    init(
        _ copy: ZoneCopy, cluster: ClusterID, former: FormerClusters = FormerClusters(),
        places: Set<DomainName>?
    ) {
        let owners = places.map(Self.surroundings)
        var registry: [RecordSetKey: RegistryEntry] = [:]
        var sets: [RecordSetKey: ZoneCopy.Found] = [:]
        let note = { (owner: DomainName) in
            for (type, found) in copy.sets(at: owner) {
                let key = RecordSetKey(owner: owner, type: type)
                let entry = RegistryEntry.read(
                    key, text: found.markText, ttlSeconds: found.ttlSeconds, cluster: cluster,
                    former: former)
                if let (marked, entry) = entry {
                    // If several sets have the name of one mark, the one that is no mark counts.
                    if registry[marked]?.isForeign != true { registry[marked] = entry }
                    if !entry.isForeign { continue }
                }
                sets[key] = found
            }
        }
        if let owners { owners.forEach(note) } else { copy.owners.forEach(note) }
        self.registry = registry
        let cuts = copy.cuts
        var sealer = Sealer(cluster: cluster, former: former)
        entries = cuts.withoutGlue(Self.entries(sets, registry, &sealer)).at(places)
        obstacles = Obstacles(cuts: cuts, registry: registry)
    }

    /// Adds to `places` the names of their TXT marks and, for a mark's name, the name that it
    /// marks.
    private static func surroundings(_ places: Set<DomainName>) -> Set<DomainName> {
        var names = places
        for place in places {
            names.formUnion(MarkRecords.owners(at: place))
            if let marked = MarkRecords.key(markedAt: place) { names.insert(marked.owner) }
        }
        return names
    }

    /// Pairs each record set with its ownership, and adds entries for orphaned marks.
    private static func entries(
        _ sets: [RecordSetKey: ZoneCopy.Found], _ registry: [RecordSetKey: RegistryEntry],
        _ sealer: inout Sealer
    ) -> [RecordSetKey: FoundEntry<RecordSet>] {
        var entries: [RecordSetKey: FoundEntry<RecordSet>] = [:]
        entries.reserveCapacity(sets.count)
        for (key, found) in sets {
            let content = found.content(key)
            let marks = registry[key]?.mark.map { [$0] } ?? []
            entries[key] = FoundEntry(content, Mark.ownership(marks, of: content, &sealer))
        }
        for (key, entry) in registry where entries[key] == nil {
            guard let (stray, found) = entry.orphan(of: key) else { continue }
            entries[stray] = found
        }
        return entries
    }
}
