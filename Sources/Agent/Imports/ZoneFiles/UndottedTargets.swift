import Inventory
import ZoneFiles
import Records
import Zones

/// Repairs a zone file whose absolute targets lack the trailing dot, as GoDaddy exported them in
/// 2018. Read by the rules, "NS ns1.hoster.test" leads to ns1.hoster.test.example.org.
struct UndottedTargets {
    /// The NS record that reveals the defect: it has the SOA record's name server without a dot.
    let proof: ZoneTextRecord
    /// The name server of the SOA record.
    let server: DomainName
    private let apex: DomainName
    private let owners: Set<DomainName>

    /// Detects missing dots from the SOA and NS records; `nil` if they show no such defect.
    init?(in records: [ZoneTextRecord], apex: DomainName) {
        guard let authority = records.first(where: { $0.key.type == .soa }),
            let end = authority.data.firstIndex(of: 0),
            let server = DomainName(wire: authority.data[...end]), server.labelCount > 1,
            let misread = DomainName(wire: server.wire.dropLast() + apex.wire),
            let proof = records.first(where: { $0.key.type == .ns && $0.data == misread.wire })
        else { return nil }
        self.proof = proof
        self.server = server
        self.apex = apex
        owners = Set(records.map(\.key.owner))
    }

    /// Makes a record's target absolute, unless it is one label or an owner name in the file.
    func completed(_ record: ZoneTextRecord) -> ZoneTextRecord {
        guard let target = record.key.type.target(of: record.data), target.isAtOrBelow(apex),
            target.labelCount > apex.labelCount + 1, !owners.contains(target),
            let whole = DomainName(wire: target.wire.dropLast(apex.wire.count) + [0])
        else { return record }
        return ZoneTextRecord(
            key: record.key, ttlSeconds: record.ttlSeconds,
            data: Array(record.data.dropLast(target.wire.count)) + whole.wire, line: record.line)
    }
}
