import Inventory
import Planning
import Records
import Zones

/// Finds the names that addresses have and had in reverse DNS. It only reads the state.
struct PointerHistory {
    private let state: ReplicatedState

    /// Returns `nil` without phpIPAM: no other server looks names up.
    init?(_ state: ReplicatedState) {
        guard state.settings.ipamServers["phpipam"] != nil else { return nil }
        self.state = state
    }

    /// The names of a guest's addresses.
    func names(of guest: IPAMGuest) -> PointerNames {
        var names = PointerNames()
        for address in guest.interfaces.flatMap(\.addresses).map(\.scoped.address) {
            names.current[address] = current(address)
        }
        guard let entry = state.guests[guest.id] else { return names }
        let hosts = state.zones.hostClaims(of: guest.id).map(\.name)
        let own = hosts.isEmpty ? Array(entry.nameStamps.keys) : hosts
        names.former = Set((own + entry.past.names.keys).map(Self.text))
        return names
    }

    /// The names of addresses of claims and entries. Former ones are known from the revisions.
    func names(of addresses: Set<IPAddress>) -> [IPAddress: PointerNames] {
        var all: [IPAddress: PointerNames] = [:]
        for address in addresses {
            all[address, default: .init()].current[address] = current(address)
        }
        guard !all.isEmpty else { return all }
        for step in state.revisions.lazy.flatMap(\.steps) {
            for (address, name) in named(by: step) { all[address]?.former.insert(Self.text(name)) }
        }
        return all
    }

    private func current(_ address: IPAddress) -> Set<String> {
        let set = state.zones.pointerOwner(of: address).flatMap {
            state.zones.set(RecordSetKey(owner: $0, type: .ptr))
        }
        return Set((set?.data ?? []).compactMap { DomainName(wire: $0) }.map(Self.text))
    }

    /// The addresses and names that belonged together before or after a step.
    private func named(by step: EditStep) -> [(IPAddress, DomainName)] {
        switch step {
        case .entry(let place, let from, let to):
            [from?.name, from?.reverseName, to?.name, to?.reverseName].compactMap { name in
                name.map { (place.address, $0) }
            }
        case .record(let place, let from, let to):
            [from, to].flatMap { $0?.set.data ?? [] }.compactMap { named(by: $0, at: place.key) }
        default: []
        }
    }

    private func named(by data: [UInt8], at key: RecordSetKey) -> (IPAddress, DomainName)? {
        guard key.type == .ptr, let address = state.zones.address(ofPointer: key.owner) else {
            return nil
        }
        return DomainName(wire: data).map { (address, $0) }
    }

    private static func text(_ name: DomainName) -> String { name.undotted.lowercased() }
}
