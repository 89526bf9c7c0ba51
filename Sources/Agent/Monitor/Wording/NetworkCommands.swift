import ClusterState
package import Inventory
package import Problems
import StateStorage

// Addresses and networks as pipamctl takes them, for remedies.

extension RoutingDomain {
    /// The pipamctl arguments that select this routing domain; empty for the global one.
    package var option: [String] { self == .global ? [] : ["--routing-domain", name] }
}

extension ScopedAddress {
    /// The address and its routing domain as pipamctl arguments.
    package var arguments: [String] { ["\(address)"] + routingDomain.option }
}

extension KnownNetwork {
    /// Its name, or else its prefix.
    package var handle: String { network.name ?? "\(network.prefix)" }

    /// Its search domain, if guests could be named in it.
    package var writtenDomain: DomainName? {
        network.domain.flatMap { try? DomainName.checkedGuestDomain($0) }
    }

    /// The `pipamctl network set` command for this network, to which the caller appends options.
    package var setCommand: ShellCommand {
        let scope = network.name == nil ? network.routingDomain.option : []
        return "pipamctl network set \(handle) \(words: scope)"
    }
}

extension NetworkResolver {
    /// The command that changes a guest's network, even if no list has it, as with a /32 address.
    package func setCommand(for pool: ClaimPool) -> ShellCommand {
        let isKnown = (listed + configured(overlapping: pool)).contains { $0.network.pool == pool }
        return "\(configured(pool).setCommand) \(words: isKnown ? [] : ["--allow-unknown"])"
    }
}

extension ReplicatedState {
    /// Puts an address into `domain`. The default is the global routing domain, unless only
    /// networks of one other contain the address.
    package func scoped(_ address: IPAddress, in domain: RoutingDomain?) -> ScopedAddress {
        if let domain { return ScopedAddress(address, in: domain) }
        let domains = networks.routingDomains(of: address)
        return ScopedAddress(address, in: domains.count == 1 ? domains.first ?? .global : .global)
    }
}
