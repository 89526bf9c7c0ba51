import Inventory
import Records
import Zones

/// The NSEC or NSEC3 chain of a zone (RFC 4034 section 4, RFC 5155), a circle of names or of their
/// hashes that proves which names and types do not exist. It computes the sets of the chain,
/// whether or not the zone has them yet.
struct DenialChain: Sendable {
    let apex: DomainName
    let denial: SigningPolicy.Denial
    /// Whether the apex has CDS and CDNSKEY sets.
    var announcesKeys = false
    /// The names whose hashes are in the chain; empty with NSEC.
    private var hashes = SortedBlocks<NameHash, DomainName>()

    /// Builds the chain for all names of a zone, and marks in the tree which names are in it.
    init(denial: SigningPolicy.Denial, tree: inout NameTree) {
        apex = tree.apex
        self.denial = denial
        let visible = tree.chainAll()
        guard denial == .nsec3 else { return }
        // Names follow their ancestors, so an empty non-terminal shows at its first descendant.
        var entries = visible.map { hashed($0) }
        var former = apex
        for name in visible where name != apex {
            entries += name.ancestors.prefix { !former.isAtOrBelow($0) }.map { hashed($0) }
            former = name
        }
        entries.sort { $0.key < $1.key }
        hashes = SortedBlocks(sorted: entries)
    }

    private func hashed(_ name: DomainName) -> SortedBlocks<NameHash, DomainName>.Entry {
        .init(key: NameHash(name), value: name)
    }

    /// The NSEC or NSEC3 sets that changes to the zone affect.
    struct Concerned: Sendable {
        /// The sets that may be new or changed, and have to be checked.
        var doubtful: [RecordSetKey] = []
        /// Removed.
        var removed: [RecordSetKey] = []
    }

    /// Updates the chain after names changed.
    ///
    /// - Parameter touched: names whose types changed, or that a delegation hides or no longer
    ///   hides.
    /// - Parameter tree: already with the new types.
    mutating func follow(_ touched: Set<DomainName>, tree: inout NameTree) -> Concerned {
        var come: [DomainName] = []
        var gone: [DomainName] = []
        for name in touched {
            guard let node = tree.node(at: name) else { continue }
            let isIn = !node.types.isEmpty && !tree.isOccluded(name)
            if node.types.isEmpty {
                tree.purge(name)
            } else {
                tree.setChained(isIn, at: name)
            }
            if isIn && !node.isChained { come.append(name) }
            if !isIn && node.isChained { gone.append(name) }
        }
        return switch denial {
        case .nsec: followNames(touched, come: come, gone: gone, tree)
        case .nsec3: followHashes(touched, moved: come + gone, tree)
        }
    }

    /// Finds the NSEC sets affected by names that changed, joined the chain (`come`) or left it.
    private func followNames(
        _ touched: Set<DomainName>, come: [DomainName], gone: [DomainName], _ tree: NameTree
    ) -> Concerned {
        var concerned = Concerned()
        var doubtful = touched.filter { tree.node(at: $0)?.isChained == true }
        for name in come + gone {
            if let before = tree.chained(before: name) { doubtful.insert(before) }
        }
        concerned.doubtful = doubtful.map { RecordSetKey(owner: $0, type: .nsec) }
        concerned.removed = gone.map { RecordSetKey(owner: $0, type: .nsec) }
        return concerned
    }

    /// Updates the NSEC3 hashes, and returns the affected sets. `moved` names joined or left the
    /// chain.
    private mutating func followHashes(
        _ touched: Set<DomainName>, moved: [DomainName], _ tree: NameTree
    ) -> Concerned {
        // Names without records exist as long as there are names below them.
        var candidates = touched
        for name in moved where name != apex {
            for ancestor in name.ancestors {
                guard candidates.insert(ancestor).inserted, ancestor != apex else { break }
            }
        }
        var doubtful: Set<NameHash> = []
        var moved: [NameHash] = []
        var removed: [NameHash] = []
        for name in candidates {
            let hash = NameHash(name)
            let wasIn = hashes[hash] != nil
            let isIn = isCircled(name, tree)
            if isIn { doubtful.insert(hash) }
            if isIn && !wasIn {
                hashes.insert(name, for: hash)
                moved.append(hash)
            } else if !isIn && wasIn {
                hashes.remove(hash)
                moved.append(hash)
                removed.append(hash)
            }
        }
        for hash in moved {
            if let before = hashes.place(below: hash) ?? hashes.last {
                doubtful.insert(hashes[before].key)
            }
        }
        return Concerned(
            doubtful: doubtful.compactMap(key), removed: removed.compactMap(key))
    }

    /// Whether the name belongs in the NSEC3 chain: it, or a name below it, has visible records.
    private func isCircled(_ name: DomainName, _ tree: NameTree) -> Bool {
        if tree.isOccluded(name) { return false }
        return tree.node(at: name) != nil || tree.hasNames(below: name)
    }

    private func key(_ hash: NameHash) -> RecordSetKey? {
        hash.owner(in: apex).map { RecordSetKey(owner: $0, type: .nsec3) }
    }
}

// MARK: - Record sets

extension DenialChain {
    /// The key of every set of the chain.
    func allKeys(_ tree: NameTree) -> [RecordSetKey] {
        switch denial {
        case .nsec: tree.chainedNames.map { RecordSetKey(owner: $0, type: .nsec) }
        case .nsec3: hashes.entries.compactMap { key($0.key) }
        }
    }

    /// Every set of the chain, one after the other.
    func forEachSet(_ tree: NameTree, _ use: (RecordSetKey, _ data: [UInt8]) -> Void) {
        switch denial {
        case .nsec:
            let names = tree.chainedNames
            for (index, name) in names.enumerated() {
                guard let node = tree.node(at: name) else { continue }
                let next = index + 1 < names.count ? names[index + 1] : apex
                use(.init(owner: name, type: .nsec), data(name, node, next: next, tree))
            }
        case .nsec3:
            let all = Array(hashes.entries)
            for (index, entry) in all.enumerated() {
                guard let key = key(entry.key) else { continue }
                use(key, data(entry.value, next: all[(index + 1) % all.count].key, tree))
            }
        }
    }

    /// One set of the chain; `nil` if the key is none of the chain's.
    func set(_ key: RecordSetKey, ttlSeconds: UInt32, _ tree: NameTree) -> RecordSet? {
        let data: [UInt8]
        switch key.type {
        case .nsec where denial == .nsec:
            guard let node = tree.node(at: key.owner), node.isChained else { return nil }
            data = self.data(
                key.owner, node, next: tree.chained(after: key.owner), tree)
        case .nsec3 where denial == .nsec3:
            guard let hash = NameHash(owner: key.owner), let place = hashes.place(of: hash),
                let next = hashes.place(after: place) ?? hashes.first
            else { return nil }
            data = self.data(hashes[place].value, next: hashes[next].key, tree)
        default: return nil
        }
        return RecordSet(
            owner: key.owner, type: key.type, ttlSeconds: ttlSeconds, data: [data])
    }

    /// The data of an NSEC record.
    private func data(
        _ name: DomainName, _ node: NameTree.Node, next: DomainName, _ tree: NameTree
    ) -> [UInt8] {
        next.wire + TypeBitmap.octets(of: types(name, node, tree, with: [.nsec, .rrsig]))
    }

    /// The data of an NSEC3 record.
    private func data(_ name: DomainName, next: NameHash, _ tree: NameTree) -> [UInt8] {
        let seen = tree.node(at: name).map { types(name, $0, tree, with: []) } ?? []
        return NSEC3.parameters + [UInt8(NameHash.count)] + next.octets
            + TypeBitmap.octets(of: seen)
    }

    /// The types for a name's NSEC or NSEC3 type bitmap, including `own`, in ascending order.
    private func types(
        _ name: DomainName, _ node: NameTree.Node, _ tree: NameTree, with own: [RecordType]
    ) -> [RecordType] {
        if tree.isCut(name, node.types) {
            // Whatever else is there belongs to the zone below.
            let seen = node.types.filter { $0 == .ns || $0 == .ds }
            let isSigned = seen.contains(.ds)
            return (seen + own + (isSigned ? [.rrsig] : [])).distinctSorted()
        }
        var types = node.types + own + [.rrsig]
        if name == apex {
            types += [.dnskey] + (announcesKeys ? [.cds, .cdnskey] : [])
            types += denial == .nsec3 ? [.nsec3param] : []
        }
        return types.distinctSorted()
    }
}

/// The fixed values of NSEC3 and NSEC3PARAM records: SHA-1, no flags, no further iterations, no
/// salt (RFC 9276 section 3.1).
enum NSEC3 {
    static let parameters: [UInt8] = [1, 0, 0, 0, 0]
}

extension [RecordType] {
    /// In ascending order, each once.
    fileprivate func distinctSorted() -> [RecordType] {
        var sorted: [RecordType] = []
        for type in self.sorted() where type != sorted.last { sorted.append(type) }
        return sorted
    }
}
