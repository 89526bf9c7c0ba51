import ForeignZones
import Inventory
import JSON
import Planning
import Records

/// The record sets of a zone as the API shows them, and who owns them.
struct ZoneContents {
    /// Zones with more record sets are not read: with comments, they would not fit into
    /// `PowerDNSClient.maximumAnswerOctets` either.
    static let maximumSets = 1_000_000

    /// All sets that have records, except TXT ownership marks.
    private(set) var sets: [FoundSet] = []
    /// Comments of others by the set on which they stand, to be kept when it is replaced; also of
    /// sets without records.
    private(set) var otherComments: [RecordSetKey: [Comment]] = [:]
    /// The TXT ownership marks, or what occupies their names, keyed by the marked record set.
    private(set) var registry: [RecordSetKey: RegistryEntry] = [:]
    /// At least one set has a mark of ours as a comment.
    private(set) var hasOwnComments = false

    private let cluster: ClusterID
    private let former: FormerClusters
    private let clusterText: String
    private let account: String

    /// Creates empty contents. Marks of both `cluster` and `former` count as ours.
    init(cluster: ClusterID, former: FormerClusters = FormerClusters()) {
        self.former = former
        self.cluster = cluster
        clusterText = "\(cluster)"
        account = Mark.account(of: cluster)
    }

    /// Reads `rrsets` of an answer. `call` is for the error's text. With `only`, sets at other
    /// names are left out.
    mutating func add(
        _ answer: [UInt8], call: String, cuts: inout Cuts, only name: DomainName?
    ) throws(ProviderError) {
        try RawSet.each(in: answer, call: call) { raw in
            // The server may list sets outside the zone, which are skipped.
            guard let set = FoundSet(raw), name.map({ set.key.owner == $0 }) ?? true,
                set.key.owner.isAtOrBelow(cuts.apex)
            else { return }
            if set.isServed { cuts.recordSet(set.key, hosts: set.hosts) }
            add(set)
        }
    }

    /// Adds a record set to `sets`, or to `registry` if it is a TXT ownership mark.
    mutating func add(_ set: FoundSet) {
        if !set.isAbsent, let (key, entry) = registryEntry(of: set) {
            // If several sets have the name of one mark, the one that is no mark counts.
            if registry[key]?.isForeign != true { registry[key] = entry }
            if !entry.isForeign { return }
        }
        let set = restoringMarks(of: set)
        if !set.comments.isEmpty {
            let others = set.comments.filter {
                $0.account != account && !former.ids.map(Mark.account).contains($0.account)
            }
            if !others.isEmpty { otherComments[set.key] = others }
            if others.count < set.comments.count { hasOwnComments = true }
        }
        if !set.isAbsent { sets.append(set) }
    }

    /// The record sets with their ownership, plus entries for orphaned TXT marks.
    func entries() -> [RecordSetKey: FoundEntry<RecordSet>] {
        var entries: [RecordSetKey: FoundEntry<RecordSet>] = [:]
        entries.reserveCapacity(sets.count)
        var sealer = Sealer(cluster: cluster, former: former)
        for set in sets {
            let ownership = Mark.ownership(marks(of: set), of: set.content, &sealer)
            entries[set.key] = FoundEntry(
                set.content, ownership, label: set.typeName.map { "\(set.key.owner) \($0)" })
        }
        for (key, entry) in registry where entries[key] == nil {
            guard let (stray, found) = entry.orphan(of: key) else { continue }
            entries[stray] = found
        }
        return entries
    }

    /// The sets of types that we write for which no mark has been read, in a comment or TXT record.
    var unmarkedKeys: [RecordSetKey] {
        sets.filter { RecordType.published.contains($0.key.type) && marks(of: $0).isEmpty }
            .map(\.key)
    }

    /// The set as it was before an editor such as PowerDNS-Admin saved it, which drops the accounts
    /// of comments and adds empty ones. The right seal proves a mark: it includes the cluster.
    private func restoringMarks(of set: FoundSet) -> FoundSet {
        guard set.comments.contains(where: { $0.account != account }), let content = set.content
        else { return set }
        let marks = ([cluster] + former.ids).map { Mark.comment(content, of: $0) }
        let comments = set.comments.filter { !$0.account.isEmpty || !$0.content.isEmpty }
        return set.commented(
            comments.map { comment in
                marks.first { $0.content == comment.content && Mark(comment) == nil } ?? comment
            })
    }

    private func registryEntry(of set: FoundSet) -> (RecordSetKey, RegistryEntry)? {
        RegistryEntry.read(
            set.key, text: set.registryText, ttlSeconds: set.ttlSeconds, cluster: cluster,
            former: former)
    }

    private func marks(of set: FoundSet) -> [Mark] {
        let marks = set.comments.compactMap { comment in
            // Nearly all comments are our own marks, whose account need not be parsed.
            comment.account == account ? Mark(comment, cluster: clusterText) : Mark(comment)
        }
        guard let registered = registry[set.key]?.mark else { return marks }
        return marks + [registered]
    }
}

extension RawSet {
    /// Calls `consume` with each element of `rrsets` of an answer. `call` is for the error's text.
    fileprivate static func each(
        in answer: [UInt8], call: String, _ consume: (RawSet) -> Void
    ) throws(ProviderError) {
        let ranges: [Range<Int>]?
        do {
            ranges = try JSONElements.ranges(of: "rrsets", in: answer)
        } catch {
            throw ProviderError(malformed: call, at: "\(error)")
        }
        guard let ranges else { return try eachOfTree(in: answer, call: call, consume) }
        guard ranges.count <= ZoneContents.maximumSets else {
            throw ProviderError(
                "\(call): the zone has more than \(ZoneContents.maximumSets) record sets",
                remedy: "divide it, or name only other zones in dns.powerdns.zones")
        }
        for (index, range) in ranges.enumerated() {
            let place = ".rrsets[\(index)]"
            do {
                consume(try RawSet(JSONValue(parsing: Array(answer[range]))))
            } catch let error as Malformed {
                throw ProviderError(malformed: call, at: place + error.place)
            } catch {
                throw ProviderError(malformed: call, at: "\(place): \(error)")
            }
        }
    }

    /// Parses the whole answer as JSON, and calls `consume` with each element of `rrsets`. The
    /// fallback for when a quick scan cannot locate the elements.
    private static func eachOfTree(
        in answer: [UInt8], call: String, _ consume: (RawSet) -> Void
    ) throws(ProviderError) {
        guard let elements = try PowerDNSClient.document(answer, call: call)["rrsets"]?.elements
        else { throw ProviderError(malformed: call, at: ".rrsets") }
        for (index, element) in elements.enumerated() {
            do {
                consume(try RawSet(element))
            } catch {
                throw ProviderError(malformed: call, at: ".rrsets[\(index)]\(error.place)")
            }
        }
    }
}
