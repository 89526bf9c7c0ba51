import ClusterState
import InternationalNames
import Inventory
import Records
import Zones

/// A name that a list gives an address, and the name in our zones that stands for it.
struct ImportedName {
    let line: Int
    let text: String
    let address: ScopedAddress
    /// The DNS name to use; `nil` if none can be made of the text.
    let name: DomainName?
    /// The text as a fully qualified name; `nil` for a label or a phrase.
    let written: DomainName?

    init(
        _ text: String, line: Int, at address: ScopedAddress, in state: borrowing ReplicatedState
    ) {
        self.line = line
        self.text = text
        self.address = address
        let isWhole =
            text.dropLast().contains(".")
            && text.dropFirst(text.hasPrefix("*.") ? 2 : 0)
                .allSatisfy { $0.isLetter || $0.isNumber || "-_.".contains($0) }
        written = isWhole ? (try? InternationalName.ascii(text)).flatMap { DomainName($0) } : nil
        let present = state.manualEntry(at: address).map { [$0.name] + $0.aliases } ?? []
        if let written, state.zones.apex(of: written) != nil || present.contains(written) {
            name = written
            return
        }
        let isWildcard = written?.isWildcard == true
        let words = isWhole ? text.dropFirst(isWildcard ? 2 : 0).prefix { $0 != "." } : text[...]
        let label = HostLabel.label(forPhrase: words).flatMap { HostLabel($0) }
        let plain = state.domain(of: address).flatMap { label?.name(in: $0) }
        name = isWildcard ? plain.flatMap { DomainName(label: "*".utf8, in: $0) } : plain
    }

    /// The key of an A or AAAA record for it.
    var key: RecordSetKey? {
        name.map { RecordSetKey(owner: $0, type: address.address.recordType) }
    }

    /// The first label of the name, also where the address has no domain to complete it.
    var label: [UInt8]? {
        (name ?? written)?.labels.first.map(Array.init)
            ?? HostLabel.label(forPhrase: text).map { Array($0.utf8) }
    }

    /// Whether the text is the name, with or without its domain.
    var isExact: Bool {
        guard let name else { return false }
        return written.map { $0 == name }
            ?? "\(name)".hasPrefix(text.lowercased() + (text.hasSuffix(".") ? "" : "."))
    }

    /// Why the address cannot have the name as things are; `nil` if it can.
    func objection(in state: ReplicatedState) -> String? {
        guard let key else {
            return state.domain(of: address) == nil
                ? "\(address) is in no network with a domain" : "no name can be made of it"
        }
        if state.editableEntry(at: address)?.name == nil,
            let prefix = state.networks.observedNetwork(withBoundary: address)
        {
            return "\(address) is the network or broadcast address of \(prefix)"
        }
        if let guest = state.zones.occupants(of: key.owner, losingTo: key.type).min() {
            return "\(key.owner) is a name of guest \(guest)"
        }
        let isFreeApex = state.zones.zones[key.owner] != nil && state.zones.set(key) == nil
        return isFreeApex ? nil : state.refusal(ofName: key.owner, of: address)?.description
    }

    /// Whether one of the operator's records already resolves the name to the address, directly or
    /// through a CNAME.
    func answers(in state: ReplicatedState) -> Bool {
        guard let key else { return false }
        return state.zones.staticSets(at: key.owner).contains { set in
            let target = set.data.first.flatMap {
                set.key.type == .cname ? DomainName(wire: $0) : nil
            }
            let last = target.flatMap { state.zones.set(.init(owner: $0, type: key.type)) } ?? set
            return last.key.type == key.type && last.data.contains(address.address.octets)
        }
    }
}
