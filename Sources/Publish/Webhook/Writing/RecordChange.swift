import JSON
import Records

/// A change of one record set.
struct RecordChange {
    let key: RecordSetKey
    /// The set as the provider listed it; empty for a creation.
    let old: [Endpoint]
    /// The record set after the change; `nil` for a removal.
    let new: Endpoint?

    /// The provider lists the set as it should be.
    func isDone(in records: ZoneRecords) -> Bool {
        guard let new else { return records.endpoints[key] == nil }
        if key.type == .txt { return records.endpoints[key]?.flatMap(\.texts) == new.texts }
        return new.data.map { Set($0) } == records.data(of: key).map { Set($0) }
    }

    /// The body of `POST /records`. `updateOld` and `updateNew` correspond by index.
    static func document(_ changes: [RecordChange]) -> JSONValue {
        var lists: [String: [JSONValue]] = [:]
        for change in changes {
            switch (change.old.isEmpty, change.new) {
            case (true, let new?): lists["create", default: []].append(new.json)
            case (false, let new?):
                lists["updateOld", default: []].append(change.whole)
                lists["updateNew", default: []].append(new.json)
            case (_, nil): lists["delete", default: []] += change.old.map(\.json)
            }
        }
        return .object(lists.mapValues { .array($0) })
    }

    /// The old set as one endpoint, also if the provider lists each target by itself.
    private var whole: JSONValue {
        guard old.count > 1, case .object(var members) = old[0].json else { return old[0].json }
        members["targets"] = .array(old.flatMap { $0.json["targets"]?.elements ?? [] })
        return .object(members)
    }
}
