import Inventory
import Planning
import Records
import Zones

/// Finds the names that addresses have and had in reverse DNS. It only reads the state.
struct ReverseNameHistory {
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
            names.current[address] = currentNames(address)
        }
        guard let entry = state.guests[guest.id] else { return names }
        let hosts = state.zones.hostClaims(of: guest.id).map(\.name)
        let guestNames = hosts.isEmpty ? Array(entry.nameStamps.keys) : hosts
        names.former = Set((guestNames + entry.history.lostNames.keys).map(Self.normalized))
        return names
    }

    /// The names of addresses of claims and entries. Former ones are known from the revisions.
    func names(of addresses: Set<IPAddress>) -> [IPAddress: PointerNames] {
        var all: [IPAddress: PointerNames] = [:]
        for address in addresses {
            all[address, default: .init()].current[address] = currentNames(address)
        }
        guard !all.isEmpty else { return all }
        for step in state.revisions.lazy.flatMap(\.steps) {
            for (address, name) in addressNames(by: step) {
                all[address]?.former.insert(Self.normalized(name))
            }
        }
        return all
    }

    private func currentNames(_ address: IPAddress) -> Set<String> {
        let set = state.zones.pointerOwner(of: address).flatMap {
            state.zones.set(RecordSetKey(owner: $0, type: .ptr))
        }
        return Set((set?.data ?? []).compactMap { DomainName(wire: $0) }.map(Self.normalized))
    }

    /// The addresses and names that belonged together before or after a step.
    private func addressNames(by step: EditStep) -> [(IPAddress, DomainName)] {
        switch step {
        case .entry(let subject, let from, let to):
            [from?.name, from?.reverseName, to?.name, to?.reverseName].compactMap { name in
                name.map { (subject.address, $0) }
            }
        case .record(let subject, let from, let to):
            [from, to].flatMap { $0?.set.data ?? [] }.compactMap {
                addressNames(by: $0, at: subject.key)
            }
        default: []
        }
    }

    private func addressNames(by data: [UInt8], at key: RecordSetKey) -> (IPAddress, DomainName)? {
        guard key.type == .ptr, let address = state.zones.address(ofPointer: key.owner) else {
            return nil
        }
        return DomainName(wire: data).map { (address, $0) }
    }

    private static func normalized(_ name: DomainName) -> String { name.undotted.lowercased() }
}
