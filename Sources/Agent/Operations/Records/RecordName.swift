import ClusterState
import Control
import Inventory
import Problems
import Records
import StateStorage
import Zones

/// The name in a request, and the zone that it belongs to.
struct RecordName {
    let name: DomainName
    /// The innermost zone that contains the name.
    let apex: DomainName
    /// The zone that the request names, if it is a parent of `apex`. The request is then about the
    /// delegation in that parent zone.
    let outer: DomainName?

    /// Resolves the record name of a request. Throws if it is invalid or in none of the zones.
    /// - Parameter text: absolute or relative to `zone`; "@" is the zone, an address its PTR name.
    /// - Parameter isRemoval: records whose zone is gone count too, as if they were in the root
    ///   zone.
    init(
        _ text: String, type: String?, in zone: String?, isRemoval: Bool = false,
        _ state: ReplicatedState
    ) throws(ControlError) {
        let address = (type ?? "PTR").uppercased() == "PTR" ? IPAddress(text) : nil
        let text = address.map { DomainName(reverseOf: $0).description } ?? text
        let base = zone.flatMap { DomainName($0) }
        guard base != nil || zone == nil else {
            throw .invalid(
                "\"\(zone ?? "")\" is not a zone name", remedy: "give one such as example.com")
        }
        guard let name = Self.name(text, in: base) else {
            throw .invalid(
                "\"\(text)\" is not a domain name", remedy: "give one such as www.example.com")
        }
        let isLeft =
            isRemoval
            && (state.zones.statics.holds(name)
                || state.zones.provisioned.keyed.byName[name] != nil)
        guard let apex = state.zones.apex(of: name) ?? (isLeft ? base ?? .root : nil) else {
            throw .notFound(
                "\(name) is in none of the zones", remedy: Self.remedy(for: name, state))
        }
        let isAround = { (zone: DomainName) in
            state.zones.apex(of: zone) == zone
                && apex.isAtOrBelow(zone)
        }
        guard base.map({ $0 == apex || isAround($0) }) ?? true else {
            throw .invalid(
                "\(name) belongs to the zone \(apex)", remedy: "name that zone, or no zone")
        }
        self.name = name
        self.apex = apex
        outer = base == apex ? nil : base
    }

    /// The remedy for a name in no zone. People may write "printer" for printer.example.com.
    private static func remedy(for name: DomainName, _ state: ReplicatedState) -> String {
        if let address = IPAddress(name.undotted) {
            return "put the name first, as in printer.example.com A \(address)"
        }
        let zones = state.zones.zones.keys.filter { !$0.isReverse }
        let zone = state.mainDomain.flatMap(state.zones.apex) ?? zones.min()
        let general = commandHint("pipamctl zone list shows them; pipamctl zone add makes one")
        // In "*.docker" and "_http._tcp.nas", only the last label is a name.
        let names = name.labels.drop {
            $0.first == UInt8(ascii: "*") || $0.first == UInt8(ascii: "_")
        }
        guard names.count <= 1, name != .root, let zone else { return general }
        return name.labels.first.map(Array.init) == [apexMark]
            ? "@ needs its zone: --zone \(zone)"
            : "write the whole name, such as \("\(name)\(zone)".shellWord)"
    }

    private static let apexMark = UInt8(ascii: "@")

    /// Parses an absolute or relative name. "@" and "@.example.com" are the apex.
    private static func name(_ text: String, in zone: DomainName?) -> DomainName? {
        let text = text.hasPrefix("@.") && text.count > 2 ? String(text.dropFirst(2)) : text
        guard let zone else { return DomainName(text) }
        if text == "@" { return zone }
        guard let name = DomainName(text) else { return nil }
        if text.hasSuffix(".") || name.isAtOrBelow(zone) { return name }
        return DomainName(wire: name.wire.dropLast() + zone.wire)
    }
}

extension RecordType {
    /// Parses a record type by mnemonic or number: `MX` and `TYPE15` are the same.
    static func checked(_ text: String) throws(ControlError) -> RecordType {
        guard let type = RecordType(mnemonic: text) else {
            throw .invalid(
                "\(text) is not a record type",
                remedy: "ask for A, AAAA, CNAME, PTR and the like, or TYPE65280")
        }
        return type
    }
}
