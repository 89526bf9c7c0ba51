import DNSWire
package import Inventory
import Records

/// All zones at one moment, immutable and shared between threads. It owns the memory that its view
/// points into: whoever uses the view keeps the snapshot.
package final class TableSnapshot: Sendable {
    /// The size of a snapshot.
    package struct Statistics: Equatable, Sendable {
        /// Zones served.
        package let zones: Int
        /// Names that own records, over all zones.
        package let names: Int
        /// Record sets, over all zones.
        package let recordSets: Int
        /// Octets of nodes in use.
        package let liveOctets: Int
        /// Bytes allocated for nodes and the hash table.
        package let sizeOctets: Int
    }

    /// The snapshot's counts of zones, names and record sets, and its memory use.
    package let statistics: Statistics

    /// The secrets for DNS cookies.
    let cookies: CookieSecrets
    /// Each zone's index in the answer counters, keyed by apex.
    package let numbers: [DomainName: Int]

    /// Keeps alive the blocks that `view` points into.
    private let owner: ZoneTable
    private let chunks: MemoryBlock
    private let pages: MemoryBlock
    private let zones: MemoryBlock
    private let slotMask: Int
    private let hashKey: SipHashKey
    /// The most labels of any zone's apex; -1 without zones.
    private let deepestApex: Int
    /// The fewest labels of any zone's apex; 0 without zones.
    private let highestApex: Int
    private let isOutdated: Bool

    /// Raw pointers into the snapshot, for lookups. Valid only while the snapshot lives.
    var view: TableView {
        TableView(
            hashKey: hashKey,
            chunks: UnsafePointer(chunks.base.assumingMemoryBound(to: UnsafeRawPointer.self)),
            pages: UnsafePointer(
                pages.base.assumingMemoryBound(to: UnsafePointer<Slot>.self)),
            slotMask: slotMask,
            zones: UnsafePointer(zones.base.assumingMemoryBound(to: ZoneView.self)),
            deepestApex: deepestApex,
            highestApex: highestApex, isOutdated: isOutdated)
    }

    /// Takes a snapshot of a table. Unchanged zones reuse their lists of index pieces.
    init(_ table: inout ZoneTable, cookies: CookieSecrets, isOutdated: Bool = false) {
        self.isOutdated = isOutdated
        self.cookies = cookies
        table.listPieces()
        let epoch = table.epoch
        let present = table.zones.compactMap { $0 }
        numbers = table.numbers
        owner = table
        let nowhere = UnsafeRawPointer(table.slots.pages[0].base)
        chunks = MemoryBlock(
            values: table.arena.chunks.map {
                $0.map { UnsafeRawPointer($0.block.base) } ?? nowhere
            },
            epoch: epoch)
        pages = MemoryBlock(
            values: table.slots.pages.map {
                UnsafePointer($0.base.assumingMemoryBound(to: Slot.self))
            }, epoch: epoch)
        zones = MemoryBlock(values: table.zoneViews(), epoch: epoch)
        slotMask = table.slots.mask
        hashKey = table.hashKey
        deepestApex = present.map(\.apexLabels).max() ?? -1
        highestApex = present.map(\.apexLabels).min() ?? 0
        statistics = Statistics(
            zones: present.count,
            names: present.reduce(0) { $0 + $1.index.count },
            recordSets: present.reduce(0) { $0 + $1.recordSets },
            liveOctets: table.arena.liveOctets,
            sizeOctets: table.arena.sizeOctets
                + table.slots.pages.reduce(0) { $0 + $1.sizeOctets })
    }
}

extension ZoneTable {
    /// Rebuilds `pieceList`, the snapshots' view of the sorted indexes, for each changed zone.
    mutating func listPieces() {
        for number in zones.indices where zones[number] != nil {
            guard let zone = zones[number], zone.pieceList == nil else { continue }
            let views = zone.index.views + zone.hashes.views
            setPieceList(MemoryBlock(values: views, epoch: epoch), of: number)
        }
    }

    /// Read-only views of the zones, indexed by zone number. Unused numbers, which no node refers
    /// to, hold another zone as a placeholder.
    func zoneViews() -> [ZoneView] {
        let views = zones.map { $0.map(view) }
        guard let some = views.compactMap({ $0 }).first else { return [] }
        return views.map { $0 ?? some }
    }

    private func view(_ zone: ZoneContents) -> ZoneView {
        let apex = arena.node(zone.apexNode)
        guard let authority = apex.set(of: RecordType.soa.rawValue), let list = zone.pieceList
        else {
            preconditionFailure("zone \(zone.apex) without SOA or index")
        }
        let index = UnsafePointer(list.base.assumingMemoryBound(to: IndexPiece.self))
        return ZoneView(
            apexKey: UnsafeRawPointer(zone.apexBlock.base),
            apexKeyOctets: zone.apexKey.count,
            apexWire: UnsafeRawPointer(zone.apexBlock.base + zone.apexKey.count),
            apexWireOctets: zone.apex.wire.count,
            apexLabels: zone.apexLabels,
            greatestDepth: zone.greatestDepth,
            hasZonesBelow: zone.hasZonesBelow,
            delegations: zone.delegations,
            wildcards: zone.wildcards,
            apex: apex,
            startOfAuthority: authority,
            negativeTTL: RecordCompiler.negativeTTLSeconds(of: authority).bigEndian,
            index: index,
            indexCount: zone.index.blocks.count,
            denial: denial(of: zone, apex: apex),
            hashes: index + zone.index.blocks.count,
            hashesCount: zone.hashes.blocks.count)
    }

    /// Determines whether a zone denies names with NSEC3, NSEC or neither. An NSEC3PARAM record
    /// means that the NSEC3 chain is complete (RFC 5155 section 4). Without one, a signed NSEC
    /// record at the apex means that the NSEC chain is.
    private func denial(of zone: ZoneContents, apex: NodeView) -> DenialKind {
        if let parameters = apex.set(of: TypeNumber.nsec3param), zone.hashes.count > 0,
            Self.areUsual(parameters)
        {
            return .nsec3
        }
        let chain = apex.set(of: TypeNumber.nsec)
        return chain?.isSigned ?? false ? .nsec : .none
    }

    /// Whether an NSEC3PARAM record has the only supported parameters: SHA-1 without flags, extra
    /// iterations or salt (RFC 9276 section 3.1).
    private static func areUsual(_ parameters: SetView) -> Bool {
        let usual: [UInt8] = [1, 0, 0, 0, 0]
        let data = UnsafeRawBufferPointer(
            start: parameters.wire + SetView.recordHeaderOctets,
            count: parameters.dataOctets(ofRecordAt: 0))
        return data.elementsEqual(usual)
    }
}
