import ForeignZones
import Inventory
import Records

/// The text of a mark, which describes the set that it marks:
///
///     "heritage=pipam,cluster=<cluster>,seal=<seal>/<ttl>,was=<seal>/<ttl>"
///
/// Hosts may change a TTL, so the mark has the one that was asked for. A set and its mark cannot be
/// changed together: in between, the mark describes the former set too. If the host does not list a
/// PTR record that it accepted, `sent=<target>` in place of `was` says what is there.
struct WrittenMark: Hashable {
    /// The seal of a set, with the TTL that was asked for.
    struct Version: Hashable {
        let seal: Seal
        let ttlSeconds: UInt32

        init(of set: RecordSet, _ sealer: inout Sealer) {
            seal = sealer.seal(set)
            ttlSeconds = set.ttlSeconds
        }

        init?(_ text: Substring) {
            let parts = text.split(separator: "/", omittingEmptySubsequences: false)
            guard parts.count == 2, let seal = Seal(parts[0]), let ttl = UInt32(parts[1]) else {
                return nil
            }
            self.seal = seal
            ttlSeconds = ttl
        }

        var text: String { "\(seal)/\(ttlSeconds)" }
    }

    /// The cluster that it names.
    let cluster: String
    /// The version that should be there.
    let present: Version
    /// The version before it; `nil` if there was none.
    let former: Version?
    /// The target of a PTR record that the host accepted and does not list.
    var sent: DomainName?

    init(_ present: Version, after former: Version?, cluster: String) {
        self.cluster = cluster
        self.present = present
        self.former = former == present ? nil : former
    }

    /// Parses a mark; `nil` if the text is not one.
    init?(_ text: String) {
        let head = "\"heritage=pipam,"
        guard text.hasPrefix(head), text.hasSuffix("\"") else { return nil }
        let fields = text.dropFirst(head.count).dropLast().split(separator: ",")
        let field = { (name: String) in
            fields.first { $0.hasPrefix("\(name)=") }?.dropFirst(name.count + 1)
        }
        guard let cluster = field("cluster"), let present = field("seal").flatMap({ Version($0) })
        else { return nil }
        self.cluster = String(cluster)
        self.present = present
        former = field("was").flatMap { Version($0) }
        sent = field("sent").flatMap { DomainName(String($0)) }
    }

    /// The mark once its change is done.
    var settled: WrittenMark {
        var mark = WrittenMark(present, after: nil, cluster: cluster)
        mark.sent = sent
        return mark
    }

    /// The text, between quotes.
    var text: String {
        let rest = sent.map { ",sent=\($0)" } ?? former.map { ",was=\($0.text)" } ?? ""
        return "\"heritage=pipam,cluster=\(cluster),seal=\(present.text)\(rest)\""
    }

    /// Checks `data` against the mark's seals. Returns the set with the TTL that we requested;
    /// `nil` if we did not write this data.
    func content(_ key: RecordSetKey, _ data: [[UInt8]], _ sealer: inout Sealer) -> RecordSet? {
        guard sealer.owns(cluster) else { return nil }
        for version in [present, former].compactMap(\.self) {
            let set = RecordSet(
                owner: key.owner, type: key.type, ttlSeconds: version.ttlSeconds, data: data)
            if sealer.seal(set, in: cluster) == version.seal { return set }
        }
        return nil
    }
}
