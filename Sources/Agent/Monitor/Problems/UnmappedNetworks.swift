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
    func notices(in state: ReplicatedState, file: LocalNetworkSettings) -> [Problem] {
        state.mutes.split(all, .networkUnmapped) { ["\($0.guest)"] }
            .flatMap { notices(about: $0, in: state, file: file) }
    }

    private func notices(
        about some: [Member], in state: ReplicatedState, file: LocalNetworkSettings
    )
        -> [Problem]
    {
        let groups = Dictionary(grouping: some, by: \.network.pool)
        let pools = groups.sorted { ($1.value.count, $0.key) < ($0.value.count, $1.key) }
        var names = state.networks.names
        var notices: [Problem] = []
        for (pool, members) in pools.prefix(Self.shownNetworks) {
            let members = members.sorted { $0.guest < $1.guest }
            guard let network = members.first?.network else { continue }
            let name = network.proposedName(besides: names)
            names.insert(name)
            let advice = NamingAdvice(for: network, as: name, in: state, file: file)
            let verb = members.count == 1 ? "has" : "have"
            let lack = members.contains { state.hasName($0.guest) } ? "A record" : "name"
            let labels = state.label(of: members.map(\.guest))
            notices.append(
                Problem(
                    .networkUnmapped, .guests,
                    """
                    \(Wording.count(members.count, "running guest")) in \(pool) \(verb) no \
                    \(lack), since that network has no domain: \(labels)
                    """,
                    remedies: advice.remedies, items: members.map(\.guest.description),
                    namesAllItems: members.count <= ReplicatedState.labelledGuests))
        }
        guard pools.count > Self.shownNetworks else { return notices }
        let rest = Wording.count(pools.count - Self.shownNetworks, "more network")
        let items = pools.dropFirst(Self.shownNetworks).flatMap(\.value).map(\.guest.description)
        return notices + [
            Problem(
                .networkUnmapped, .guests, "guests in \(rest) have no name",
                remedies: [.fixListedFirst()], items: items.sorted())
        ]
    }
}

/// How to give the guests of a network names, or leave them out.
struct NamingAdvice {
    let remedies: [Remedy]

    /// Builds the remedies for a network without a domain: commands, or an edit of the settings.
    ///
    /// - Parameter found: the network as a guest shows it.
    /// - Parameter name: what to call it, if nobody has said anything of it.
    init(for found: Network, as name: String, in state: ReplicatedState, file: LocalNetworkSettings)
    {
        let networks = NetworkResolver(state, file: file)
        let known = networks.configured(overlapping: found.pool)
            .filter {
                ($0.isDeclared || $0.command != nil) && $0.network.prefix.contains(found.prefix)
            }.narrowest
        let prefix = (known?.network ?? found).prefix
        let proposed = (known?.writtenDomain ?? state.mainDomain).map(\.undotted)
        let domain = proposed ?? "DOMAIN"
        let canAmend = known?.command?.network.isAmendment != false
        guard known == nil || known?.source == .command || canAmend else {
            remedies = [
                """
                in \(file.path), add \"\(prefix)\" to networks in [mapping.\"\(domain)\"] to name \
                them, or to skip_cidrs to leave them out
                """
            ]
            return
        }
        let routing = found.routingDomain.option
        // Declaring the network would also change where claims without a network go.
        let command: ShellCommand =
            known?.setCommand
            ?? (canAmend
                ? networks.setCommand(for: found.pool)
                : "pipamctl network add \(name) \(prefix) \(words: routing)")
        let action = Problem.Action.nameNetwork(
            Problem.ProposedNetwork(
                name: known?.handle ?? name, prefix: "\(prefix)",
                routingDomain: found.routingDomain.name, domain: proposed))
        remedies = [
            Remedy("to name them, run `\(command) --domain \(domain)`", action: action),
            Remedy("to leave them out, run `\(command) --no-names`", action: action),
        ]
    }
}

extension Network {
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
