import Inventory
import TerminalText

/// Answers that setup accepts, although they will probably not work as expected.
enum SetupWarnings {
    /// Writes a warning to standard error, wrapped for a terminal. It has no command to paste.
    static func show(_ warning: String) {
        let text = TableLayout.fitting {
            warning.split(separator: "\n").map { line in
                let words = line.drop { $0 == " " }
                return Prose.paragraph(
                    String(words), indentation: line.count - words.count, hanging: 2)
            }.joined()
        }
        StandardStreams.complain(prose: String(text.dropLast()))
    }

    /// The domains that common routers keep for the clients of their DHCP server.
    private static let routerDomains: Set = [
        "lan", "home", "localdomain", "fritz.box", "speedport.ip", "home.arpa",
    ]

    /// The warning about a new domain, if there is one.
    ///
    /// - Parameter isUsed: the resolver has shown that it is in use, so there is no need to guess.
    static func about(domain: String, on host: SetupHost, isUsed: Bool = false) -> String? {
        if ".\(domain)".hasSuffix(".local") {
            return """
                Most computers resolve names in .local by multicast, and not in DNS; choose \
                another domain, such as \(host.proposedDomain).
                """
        }
        let isSearched = host.searchedDomains.contains(domain)
        guard !isUsed, isSearched || routerDomains.contains(domain) else { return nil }
        let use = isSearched ? "is in this host's search list" : "is the domain of many routers"
        return """
            \(domain) \(use). A resolver that forwards it to pipam loses the other names in it; a \
            subdomain, such as vm.\(domain), avoids that.
            """
    }

    /// The warning about addresses to answer DNS at, if there is one.
    static func about(listen: [Endpoint], on host: SetupHost) -> String? {
        let gateways = host.sdnGateways
        return listen.first { $0.port == 53 && gateways.contains($0.address) }.map {
            "\($0.address) is a gateway of Proxmox's SDN. If its zone gives out addresses, dnsmasq "
                + "needs port 53 there, and does not start beside pipam."
        }
    }
}
