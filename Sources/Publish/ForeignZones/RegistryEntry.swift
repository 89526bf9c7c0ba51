package import Inventory
package import Planning
package import Records

/// What a zone holds at the name reserved for a record set's TXT ownership mark.
package enum RegistryEntry: Hashable, Sendable {
    /// Our mark, with its presentation form and TTL.
    case ours(Mark, text: String, ttlSeconds: UInt32)
    /// Another cluster's mark.
    case another(Mark)
    /// A record set that is no mark, and leaves no room for one.
    case foreign(RecordSetKey)

    /// The mark, ours or another cluster's; `nil` if something else is there.
    package var mark: Mark? {
        switch self {
        case .ours(let mark, _, _), .another(let mark): mark
        case .foreign: nil
        }
    }

    /// Whether a record set that is not a mark occupies the mark's name.
    package var isForeign: Bool {
        if case .foreign = self { true } else { false }
    }

    /// Whether the entry is a mark of our cluster.
    package var isOurs: Bool {
        if case .ours = self { true } else { false }
    }

    /// Classifies a record set found at the name of a TXT mark, and returns it with the key of the
    /// marked set; `nil` if the name is not a mark's, or the set is neither TXT nor CNAME.
    ///
    /// - Parameter text: the presentation form of the set's only record; `nil` if it cannot be a
    ///   mark.
    /// - Parameter ttlSeconds: `nil` if the server shows a TTL that DNS does not have.
    /// - Parameter former: see `Sealer`.
    package static func read(
        _ found: RecordSetKey, text: String?, ttlSeconds: UInt32?, cluster: ClusterID,
        former: FormerClusters = FormerClusters()
    ) -> (RecordSetKey, RegistryEntry)? {
        // No TXT record can stand beside a CNAME.
        guard found.type == .txt || found.type == .cname,
            let key = MarkRecords.key(markedAt: found.owner)
        else { return nil }
        guard found.type == .txt, let text, let mark = MarkRecords.mark(text), let ttlSeconds else {
            return (key, .foreign(found))
        }
        let isOurs = mark.cluster == "\(cluster)" || former.cluster(named: mark.cluster) != nil
        return (key, isOurs ? .ours(mark, text: text, ttlSeconds: ttlSeconds) : .another(mark))
    }

    /// The entry to report if the marked set does not exist. Our mark is then an entry itself,
    /// which we may remove; another cluster's mark still reserves the key.
    package func orphan(of key: RecordSetKey) -> (RecordSetKey, FoundEntry<RecordSet>)? {
        switch self {
        case .ours(let mark, let text, let ttlSeconds):
            guard let stray = key.markKey else { return nil }
            // With a seal, the mark has a fixed length, which fits one string of a TXT record.
            guard mark.seal != nil else {
                return (stray, FoundEntry(nil, .ours(isIntact: false)))
            }
            let content = RecordSet(
                owner: stray.owner, type: .txt, ttlSeconds: ttlSeconds,
                data: [MarkRecords.data(text)])
            return (stray, FoundEntry(content, .ours(isIntact: true)))
        case .another(let mark): return (key, FoundEntry(nil, .another(mark.cluster)))
        case .foreign: return nil
        }
    }

    /// Why this entry keeps us from writing the mark for `key`; `nil` if it does not.
    package func objection(to key: RecordSetKey) -> String? {
        switch self {
        case .ours: nil
        case .another(let mark):
            "the mark of \(key) belongs to another cluster, \(mark.cluster); let one of the two "
                + "publish the name"
        case .foreign(let obstacle):
            "\(obstacle), which is not pipam's, is in the place of the mark of \(key); delete or "
                + "rename it there, or rename the guest"
        }
    }

    /// The message for a record set whose name is too long to get a TXT mark.
    package static func noRoom(for key: RecordSetKey) -> String {
        "\(key.owner) is too long for the name of its mark, which begins with _pipam.<type>; "
            + "rename the guest"
    }
}

extension [RecordSetKey: RegistryEntry] {
    /// The key of a set's TXT ownership mark. Throws if its name is too long or occupied by others.
    package func markKey(for key: RecordSetKey) throws(ProviderError) -> RecordSetKey {
        guard let mark = key.markKey else { throw ProviderError(RegistryEntry.noRoom(for: key)) }
        if let objection = self[key]?.objection(to: key) { throw ProviderError(objection) }
        return mark
    }
}

extension [RecordSetKey: FoundEntry<RecordSet>] {
    /// Keeps the entries at the names `places`, and our orphaned marks for them; all if `nil`.
    package func at(_ places: Set<DomainName>?) -> Self {
        guard let places else { return self }
        return filter { key, entry in
            if places.contains(key.owner) { return true }
            guard case .ours = entry.ownership, let marked = key.markedKey else { return false }
            return places.contains(marked.owner)
        }
    }
}
