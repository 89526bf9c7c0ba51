package import Inventory
import InternationalNames
import Records

/// The name of the zone that a zone file describes, as far as the file states it.
package enum ZoneTextSubject: Hashable, Sendable {
    /// The SOA record's owner is fully qualified.
    case named(DomainName)
    /// The file says "@" or nothing: the name stands elsewhere, as in the configuration of BIND.
    /// What comments and other records suggest may be right, and is for a person to confirm.
    case unnamed(likely: DomainName?)

    /// A placeholder origin for parsing while the zone's name is unknown; no real name ends in it.
    private static let unknown = DomainName(label: [0], in: .root) ?? .root

    /// Finds the zone's name by parsing a zone file up to its first SOA record.
    package init(of octets: [UInt8]) {
        var context = ZoneTextContext(origin: Self.unknown, ttlSeconds: 0)
        let text = ZoneText(reading: octets, &context) { $0.records.last?.key.type == .soa }
        let authority = text.records.last.flatMap { $0.key.type == .soa ? $0 : nil }
        if let apex = authority?.key.owner, apex != .root, !apex.isAtOrBelow(Self.unknown) {
            self = .named(apex)
            return
        }
        let written = authority?.key.owner ?? context.origin
        let likely =
            Self.known(written) ?? Self.fromComments(octets) ?? Self.fromRecords(octets)
        self = .unnamed(likely: likely)
    }

    /// Strips the placeholder origin from a name, as after "$ORIGIN example.com" without its dot;
    /// `nil` if nothing is left.
    private static func known(_ name: DomainName) -> DomainName? {
        guard name != .root, name != unknown else { return nil }
        guard name.isAtOrBelow(unknown) else { return name }
        return DomainName(wire: name.wire.dropLast(unknown.wire.count) + [0])
    }

    /// Guesses the zone from a comment such as "; Zone file for example.com", with which DNS
    /// providers and Windows begin their files.
    private static func fromComments(_ octets: [UInt8]) -> DomainName? {
        let marks: Set<String> = ["for", "domain:", "zone:", "name:"]
        for line in octets.split(whereSeparator: { $0 == 0x0A || $0 == 0x0D })
        where line.first == UInt8(ascii: ";") {
            let words = String(decoding: line, as: UTF8.self).split { " \t;'\"".contains($0) }
            let marked = zip(words, words.dropFirst())
                .filter { marks.contains($0.0.asciiLowercased) }.map { $0.1 }
            // Linode begins with "; example.com [448369]".
            let isFirst = words.count == 2 && words[1].first == "["
            for word in isFirst ? words : marked {
                let word = (try? InternationalName.ascii(String(word))) ?? String(word)
                if let name = DomainName(word), name.labelCount > 1,
                    name.labels.joined().allSatisfy({ $0.isLetterOrDigit || $0 == 0x2D }),
                    name.labels.last?.allSatisfy(\.isDigit) == false
                {
                    return name
                }
            }
        }
        return nil
    }

    /// Guesses the zone from the SOA record's data, or else from the records' owners.
    private static func fromRecords(_ octets: [UInt8]) -> DomainName? {
        let records = ZoneText(reading: octets, origin: unknown, ttlSeconds: 0).records
        let authority = records.first { $0.key.type == .soa }
        return authority.flatMap { fromServer($0, records) } ?? fromOwners(records)
    }

    /// Guesses the zone from the SOA record: "SOA ns1.example.org. admin.example.org." suggests
    /// example.org if the file has an address for the relative name "ns1".
    private static func fromServer(
        _ authority: ZoneTextRecord, _ records: [ZoneTextRecord]
    ) -> DomainName? {
        let names = authority.data.dropLast(20)
        let places = names.indices.filter { names[$0] == 0 }
        guard let end = places.first, let server = DomainName(wire: names[...end]),
            let contact = DomainName(wire: names[(end + 1)...]), let label = server.labels.first,
            let zone = server.parent, zone == contact.parent, zone != .root,
            let owner = DomainName(label: label, in: unknown)
        else { return nil }
        let hasAddress = records.contains { record in
            record.key.owner == owner && (record.key.type == .a || record.key.type == .aaaa)
        }
        return hasAddress ? zone : nil
    }

    /// Guesses the zone as the longest common suffix of the fully qualified owners, which hosting
    /// panels write. Address records are ignored, since they may be for name servers elsewhere.
    private static func fromOwners(_ records: [ZoneTextRecord]) -> DomainName? {
        var common: DomainName?
        for record in records where ![.a, .aaaa].contains(record.key.type) {
            let owner = record.key.owner
            guard owner != .root, !owner.isAtOrBelow(unknown) else { continue }
            var name = common ?? owner
            while !owner.isAtOrBelow(name), let parent = name.parent { name = parent }
            common = name
        }
        return common.flatMap { $0.labelCount > 1 ? $0 : nil }
    }
}
