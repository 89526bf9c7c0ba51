import Control
import Inventory

/// A network that guests may be in, and where it was found.
struct GuestNetwork: Hashable {
    let network: CIDR
    /// Where the network was found, for display: an interface name, or a text such as "3 guests".
    let place: String

    /// RFC 1918 and RFC 4193.
    private static let privateNetworks = [
        "10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "fc00::/7",
    ]
    .compactMap { CIDR($0) }
    /// The most guest configurations to read. More hardly add networks, and each costs a read of
    /// Proxmox's file system.
    private static let maximumGuests = 200

    /// The networks in which guests of this host have fixed addresses. The host itself may have no
    /// address there, as in most VLANs.
    static func configured(on host: SetupHost) -> [GuestNetwork] {
        var counts: [CIDR: Int] = [:]
        for file in host.guestFiles.prefix(maximumGuests) {
            let octets = (try? SettingsFile.read(host.root + file)) ?? []
            for network in Set(networks(in: String(decoding: octets, as: UTF8.self))) {
                counts[network, default: 0] += 1
            }
        }
        return list(counts)
    }

    /// The private networks without a domain in which the agent sees guests, on any host and also
    /// with a lease; none if no agent answers.
    ///
    /// - Parameter guesses: also the /24 around an address that is in no known network.
    static func seen(by client: ControlClient, guesses: Bool = true) async -> [GuestNetwork] {
        guard let networks = try? await client.answer(to: NetworkAPI.list()).networks,
            let guests = try? await client.answer(to: GuestAPI.list(.init())).guests
        else { return [] }
        return seen(guests, in: networks, guesses: guesses)
    }

    /// The private networks without a domain that contain unpublished addresses of `guests`. With
    /// `guesses`, an IPv4 address outside all known networks yields its /24.
    static func seen(
        _ guests: [GuestListAnswer.GuestSummary], in summaries: [NetworkSummary],
        guesses: Bool = true
    ) -> [GuestNetwork] {
        let known =
            summaries
            .compactMap { summary in CIDR(summary.prefix).map { ($0, summary) } }
            .sorted { $0.0.prefixLength > $1.0.prefixLength }
        var counts: [CIDR: Int] = [:]
        for guest in guests where !guest.isGone {
            let mayGuess = guesses && guest.code == "network_unmapped"
            let addresses = guest.unpublishedAddresses.compactMap { IPAddress($0) }
                .filter { address in privateNetworks.contains { $0.contains(address) } }
            let own = addresses.compactMap { address -> CIDR? in
                guard let (network, summary) = known.first(where: { $0.0.contains(address) }) else {
                    // An address that was only heard comes without a prefix.
                    return mayGuess && address.isIPv4 ? CIDR(address, prefixLength: 24) : nil
                }
                return summary.routingDomain == "global" && !summary.isDecided ? network : nil
            }
            for network in Set(own) { counts[network, default: 0] += 1 }
        }
        return list(counts)
    }

    /// Drops the networks for which `pipamctl network` has already set a domain or `--no-names`.
    static func undecided(_ found: [GuestNetwork], in summaries: [NetworkSummary]) -> [GuestNetwork]
    {
        let decided = summaries.filter { $0.isAdded == true && $0.isDecided || $0.hasOwnNames }
            .compactMap { CIDR($0.prefix) }
        return found.filter { !decided.contains($0.network) }
    }

    /// Converts guest counts per network to a list, with the most populated network first.
    private static func list(_ counts: [CIDR: Int]) -> [GuestNetwork] {
        counts.sorted { ($1.value, "\($0.key)") < ($0.value, "\($1.key)") }.map { network, count in
            GuestNetwork(network: network, place: count == 1 ? "a guest" : "\(count) guests")
        }
    }

    /// The networks in lines such as `net0: ...,ip=10.0.5.9/24` and `ipconfig0: ip=10.0.5.9/24`.
    /// Everything after the first `[` is about snapshots or pending changes.
    static func networks(in configuration: String) -> [CIDR] {
        configuration.split(separator: "\n").prefix { !$0.hasPrefix("[") }
            .filter { $0.hasPrefix("net") || $0.hasPrefix("ipconfig") }
            .flatMap { $0.split { $0 == "," || $0 == " " } }
            .compactMap { part in
                let value = part.split(separator: "=", maxSplits: 1)
                guard value.count == 2, value[0] == "ip" || value[0] == "ip6" else { return nil }
                return CIDR(value[1])
            }
    }
}

extension NetworkSummary {
    /// Its guests have a domain, or get no names on purpose.
    fileprivate var isDecided: Bool { guestDomain != nil || noNames == true }

    /// Whether `pipamctl network` has set a domain or `--no-names` for it, which overrides the
    /// domain of `setup`.
    var hasOwnNames: Bool { hasOwnDomain == true || noNames == true }
}
