import ClusterState
import Control
import InternationalNames
import Inventory
import Records
import ResolverSetup
import StateStorage
import Zones

/// Asks this host's resolvers whether a domain that an edit adds is in use already.
struct NewDomainCheck: Sendable {
    let store: ControlStore
    /// Whether to query the resolvers; `false` in commands that run without an agent.
    let isOn: Bool

    /// Runs an edit, and adds a warning to its answer if the domain was in use before.
    ///
    /// - Parameter network: the name or prefix of the network whose guests get names in the domain.
    func warning<Answer: EditResponse>(
        about domain: String?, for network: String? = nil,
        in edit: () async throws(ControlError) -> Answer
    ) async throws(ControlError) -> Answer {
        let use = await use(of: domain, for: network)
        var answer = try await edit()
        let former = answer.edit?.warnings ?? []
        if let use { answer.edit?.warnings = [use.sentence] + former }
        return answer
    }

    private func use(of text: String?, for network: String?) async -> DomainUse? {
        guard isOn, let text,
            let domain = (try? InternationalName.ascii(text)).flatMap({ DomainName($0) }),
            domain != .root, !domain.isReverse, await !store.read({ $0.zones.holds(domain) })
        else { return nil }
        let guests = await store.read { state in network.map { Self.guests(in: $0, state) } ?? [:] }
        return await DomainUse.ask(
            (try? ResolverConfiguration.servers()) ?? [], about: "\(domain)",
            guests: guests, primaries: [])
    }

    /// The names of some guests in a network, with their addresses.
    private static func guests(in network: String, _ state: ReplicatedState) -> [String: [String]] {
        let named = state.networks.pool(named: network)
        guard let prefix = CIDR(network) ?? named?.subnet else { return [:] }
        var guests: [String: [String]] = [:]
        for id in state.guests(withAddressesIn: prefix) where guests.count < DomainUse.guestLimit {
            guard let entry = state.guests[id] else { continue }
            let addresses = entry.usedAddresses.map(\.address).filter { prefix.contains($0) }
            guard let name = entry.guest.name, !addresses.isEmpty else { continue }
            guests[name] = addresses.sorted().map(\.description)
        }
        return guests
    }
}
