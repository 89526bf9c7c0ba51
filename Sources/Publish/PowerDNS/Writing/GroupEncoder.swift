import ForeignZones
import Inventory
import JSON
import Planning
import Records

/// A group of a plan, encoded for PATCH. It is encoded once, however often a body is divided.
struct EncodedGroup: Hashable, SentGroup {
    /// The record sets of its steps.
    let keys: [RecordSetKey]
    /// Elements of `rrsets` that remove, each with a comma behind.
    let removals: [UInt8]
    /// Elements of `rrsets` that write, each with a comma behind.
    let replacements: [UInt8]
    /// How many elements of `rrsets` it has.
    let setCount: Int

    /// The bytes that the group takes in a PATCH body.
    var octets: Int { removals.count + replacements.count }
}

/// Encodes groups of a plan as elements of `rrsets`.
struct GroupEncoder {
    /// Our cluster, whose mark is written.
    let cluster: ClusterID
    /// Whether ownership marks are written as TXT records instead of comments.
    let usesRegistry: Bool
    /// Comments of others, which are kept when their set is replaced.
    let otherComments: [RecordSetKey: [Comment]]
    /// What is at the name of each set's TXT ownership mark, even if marks are now comments.
    let registry: [RecordSetKey: RegistryEntry]
    /// Sets that are missing though our mark of them exists.
    let orphaned: Set<RecordSetKey>

    /// Encodes a group. Throws the reason if the server would refuse it.
    func encode(_ group: Plan<RecordSetKey, RecordSet>.Group) throws(ProviderError) -> EncodedGroup
    {
        var removals = JSONWriter()
        var replacements = JSONWriter()
        var setCount = 0
        for step in group.steps {
            switch step {
            case .remove(let key, _):
                for key in removed(with: key) {
                    remove(key, to: &removals)
                    setCount += 1
                }
            case .create(_, let set), .change(_, _, let set):
                try set.checkWritable(to: "PowerDNS")
                replace(set, withRecords: true, to: &replacements)
                setCount += 1
                setCount += try mark(set, to: &replacements)
            case .adopt(_, let set):
                try set.checkWritable(to: "PowerDNS")
                if !usesRegistry {
                    replace(set, withRecords: false, to: &replacements)
                    setCount += 1
                }
                setCount += try mark(set, to: &replacements)
            }
        }
        return EncodedGroup(
            keys: group.steps.map(\.key), removals: removals.octets,
            replacements: replacements.octets, setCount: setCount)
    }

    /// The sets to delete for a removal: the set itself, and its TXT mark if that is ours. An
    /// orphaned mark stays if the set that it marks exists by now.
    private func removed(with key: RecordSetKey) -> [RecordSetKey] {
        if key.type == .txt { return key.markedKey.map(orphaned.contains) == true ? [key] : [] }
        guard registry[key]?.isOurs == true, let mark = key.markKey else { return [key] }
        return [key, mark]
    }

    /// Encodes a set's removal. If others commented on the set, only its records are removed:
    /// DELETE would remove the comments too.
    private func remove(_ key: RecordSetKey, to json: inout JSONWriter) {
        begin(key, to: &json)
        guard let others = otherComments[key], !others.isEmpty else {
            json.raw(",\"changetype\":\"DELETE\"},")
            return
        }
        json.raw(",\"ttl\":0,\"changetype\":\"REPLACE\",\"records\":[],\"comments\":")
        json.array(others) { $1.write(to: &$0) }
        json.raw("},")
    }

    /// Opens an `rrsets` element, and writes its name and type.
    private func begin(_ key: RecordSetKey, to json: inout JSONWriter) {
        json.raw("{\"name\":")
        json.string("\(key.owner)")
        json.raw(",\"type\":")
        json.string("\(key.type)")
    }

    private func replace(_ set: RecordSet, withRecords: Bool, to json: inout JSONWriter) {
        begin(set.key, to: &json)
        json.raw(",\"ttl\":")
        json.number(set.ttlSeconds)
        json.raw(",\"changetype\":\"REPLACE\"")
        if withRecords { write(RecordData.texts(of: set), to: &json) }
        if !usesRegistry {
            let comments = [Mark.comment(set, of: cluster)] + (otherComments[set.key] ?? [])
            json.raw(",\"comments\":")
            json.array(comments) { $1.write(to: &$0) }
        }
        json.raw("},")
    }

    private func write(_ texts: [String], to json: inout JSONWriter) {
        json.raw(",\"records\":")
        json.array(texts) { json, text in json.object([("content", text)]) { $0.string($1) } }
    }

    /// Encodes the set's TXT mark, if the zone uses those. Returns the number of elements written.
    private func mark(_ set: RecordSet, to json: inout JSONWriter) throws(ProviderError) -> Int {
        guard usesRegistry else { return 0 }
        begin(try registry.markKey(for: set.key), to: &json)
        json.raw(",\"ttl\":")
        json.number(set.ttlSeconds)
        json.raw(",\"changetype\":\"REPLACE\"")
        write([MarkRecords.text(set, of: cluster)], to: &json)
        json.raw("},")
        return 1
    }
}
