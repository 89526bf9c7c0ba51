import Inventory
import ZoneFiles
package import Records

/// The record sets from a table's second column of names, such as "Name" beside "Hostname". A zone
/// may have its names from either column, so an import has to keep both.
package struct SecondNames: Sendable {
    /// The record sets from a column that has a name for each host.
    package private(set) var own: [RecordSet] = []
    /// The record sets from a column whose values repeat, and so more likely name the server that
    /// the hosts run on.
    package private(set) var shared: [RecordSet] = []
    /// The line where each record set begins.
    package private(set) var lines: [RecordSetKey: Int] = [:]

    init() {}

    init(of list: RecordList, in apex: DomainName, ttlSeconds: UInt32) {
        own = sets(of: list.secondNames(areShared: false, in: apex, ttlSeconds: ttlSeconds))
        shared = sets(of: list.secondNames(areShared: true, in: apex, ttlSeconds: ttlSeconds))
    }

    private mutating func sets(of records: [ZoneTextRecord]) -> [RecordSet] {
        lines.merge(records.map { ($0.key, $0.line) }, uniquingKeysWith: min)
        return Dictionary(grouping: records, by: \.key).map { key, records in
            RecordSet(
                owner: key.owner, type: key.type, ttlSeconds: records.map(\.ttlSeconds).min() ?? 0,
                data: records.map(\.data))
        }
    }
}
