/// What a guest's owner asks for in the notes. The operator's rules decide what is granted.
package struct GuestSettings: Hashable, Sendable {
    /// A domain for the addresses inside a network, instead of the global mapping's.
    package struct MappingOverride: Hashable, Sendable {
        /// The addresses concerned.
        package var network: CIDR
        /// The domain of their names.
        package var domain: DomainName

        package init(network: CIDR, domain: DomainName) {
            self.network = network
            self.domain = domain
        }
    }

    /// The guest is not published at all.
    package var isIgnored = false
    /// The name to publish instead of the configured one, with or without domain.
    package var name: String?
    /// Mapping per network; the longest prefix counts, and wins over the global mapping.
    package var mapping: [MappingOverride] = []
    /// Further names, with or without domain, that point at the guest's (CNAME).
    package var aliases: [String] = []
    /// A shared name that the guest answers for together with others; with or without domain.
    package var service: String?
    /// Only the interface with this MAC address is published under the guest's name.
    package var primaryMAC: MACAddress?
    /// Further tags, beside those of Proxmox. They grant no permission.
    package var tags: [String] = []

    package init() {}
}
