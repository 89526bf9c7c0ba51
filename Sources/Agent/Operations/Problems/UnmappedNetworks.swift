import ClusterState
import Inventory
import Problems
import TerminalText

/// One notice for each network whose guests have no name, or no A record, because nobody has mapped
/// it.
struct UnmappedNetworks {
    /// How many networks get a notice of their own, those with the most guests first.
    private static let shownNetworks = 10

    private typealias Member = (guest: GuestID, network: Network)

    private var all: [Member] = []

    mutating func add(_ guest: GuestID, in network: Network) { all.append((guest, network)) }

    /// The notices about unmapped networks, those with the most guests first.
    /// - `path`: the settings file.
    func notices(in state: ReplicatedState, path: String) -> [Problem] {
        state.mutes.split(all, .networkUnmapped) { ["\($0.guest)"] }
            .flatMap { notices(about: $0, in: state, path: path) }
    }

    private func notices(about some: [Member], in state: ReplicatedState, path: String) -> [Problem]
    {
        let groups = Dictionary(grouping: some, by: \.network.pool)
        let pools = groups.sorted { ($1.value.count, $0.key) < ($0.value.count, $1.key) }
        var names = Set(state.settings.networks.compactMap(\.name))
        var notices: [Problem] = []
        for (pool, members) in pools.prefix(Self.shownNetworks) {
            let members = members.sorted { $0.guest < $1.guest }
            guard let network = members.first?.network else { continue }
            let name = network.proposedName(besides: names)
            names.insert(name)
            let verb = members.count == 1 ? "has" : "have"
            let lack = members.contains { state.hasName($0.guest) } ? "A record" : "name"
            notices.append(
                Problem(
                    .networkUnmapped, .guests,
                    "\(Wording.count(members.count, "running guest")) in \(pool) \(verb) no "
                        + "\(lack), since that network has no domain: "
                        + state.label(of: members.map(\.guest)),
                    remedy: state.remedy(forUnmapped: network, as: name, path: path),
                    action: state.action(forUnmapped: network, as: name),
                    items: members.map(\.guest.description)))
        }
        guard pools.count > Self.shownNetworks else { return notices }
        let rest = Wording.count(pools.count - Self.shownNetworks, "more network")
        let items = pools.dropFirst(Self.shownNetworks).flatMap(\.value).map(\.guest.description)
        let message = "guests in \(rest) have no name"
        return notices + [Problem(.networkUnmapped, .guests, message, items: items.sorted())]
    }
}

extension ReplicatedState {
    /// The commands that give the guests of a network names, or leave them out.
    ///
    /// - `name`: what to call it, unless it is declared.
    func remedy(forUnmapped network: Network, as name: String, path: String) -> String {
        let domain = proposedDomain ?? "DOMAIN"
        let (declared, added) = declaration(of: network)
        guard action(forUnmapped: network, as: name) != nil else {
            return "in \(path), add \"\((declared ?? network).prefix)\" to networks in "
                + "[mapping.\"\(domain)\"] to name them, or to skip_cidrs to leave them out"
        }
        let routing =
            network.routingDomain == .global ? "" : " --routing-domain \(network.routingDomain)"
        let command =
            added.map { "pipamctl network set \($0.name)" }
            ?? "pipamctl network add \(name) \(network.prefix)\(routing)"
        return "to name them, run \(command) --domain \(domain); to leave them out, run "
            + "\(command) --no-names"
    }

    /// The remedy for an unmapped network as an action; `nil` if only the file can change it.
    func action(forUnmapped network: Network, as name: String) -> Problem.Action? {
        let (declared, added) = declaration(of: network)
        guard rules.addsNetworks, declared == nil || added != nil else { return nil }
        return .nameNetwork(
            Problem.ProposedNetwork(
                name: added?.name ?? name, prefix: "\((declared ?? network).prefix)",
                routingDomain: network.routingDomain.name, domain: proposedDomain))
    }

    private var proposedDomain: String? {
        mainDomain.map { String("\($0)".dropLast()) }
    }

    private func declaration(of network: Network) -> (declared: Network?, added: AddedNetwork?) {
        let declared = settings.networks.last { $0.contains(network) }
        return (declared, settings.addedNetworks.first { $0.network == declared })
    }
}

extension Network {
    fileprivate func contains(_ other: Network) -> Bool {
        routingDomain == other.routingDomain && prefix.contains(other.prefix)
    }

    /// Suggests an unused name for the network, after its VLAN or bridge, or else its prefix.
    func proposedName(besides taken: Set<String>) -> String {
        let numbers = "\(prefix)".split { !$0.isHexDigit }.joined(separator: "-")
        let fallBack = "net-\(numbers)" + (routingDomain == .global ? "" : "-\(routingDomain)")
        let place = vlan.map { "vlan\($0)" } ?? bridges.first?.asciiLowercased
        guard let place, place.first?.isLetter ?? false, RoutingDomain(place) != nil,
            !taken.contains(place)
        else { return String(fallBack.prefix(64)) }
        return place
    }
}
