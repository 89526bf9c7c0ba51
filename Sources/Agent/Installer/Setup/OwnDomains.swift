import Control
import Inventory
import TerminalText

/// The networks that have their own domain or `--no-names` from `pipamctl network`, and so do not
/// follow the domain chosen in `setup`.
struct OwnDomains {
    private var networks: [NetworkSummary] = []
    /// The domains that override setup's domain in networks that overlap the chosen ones.
    private(set) var overriding: [String] = []

    init() {}

    /// - Parameter chosen: the networks that setup is about to give its `domain`.
    /// - Parameter present: those that have a domain in the file already. For any other that is
    ///   chosen, the file will go first.
    init(among known: [NetworkSummary], domain: String, chosen: [CIDR], present: [CIDR]) {
        for network in known where network.hasOwnNames && network.guestDomain != domain {
            guard let prefix = CIDR(network.prefix),
                !chosen.contains(prefix) || present.contains(prefix)
            else { continue }
            networks.append(network)
            if let own = network.guestDomain,
                chosen.contains(where: { $0.contains(prefix) || prefix.contains($0) })
            {
                overriding.append(own)
            }
        }
    }

    /// Whether any of these networks still names its guests in `domain` or a subdomain of it.
    func use(_ domain: String) -> Bool {
        networks.contains { ".\($0.guestDomain ?? "")".hasSuffix(".\(domain)") }
    }

    var text: String {
        guard !networks.isEmpty else { return "" }
        let lines = networks.map { network in
            let label = network.name.map { "\($0) (\(network.prefix))" } ?? network.prefix
            return "  \(label): \(network.guestDomain ?? "no names")".printable + "\n"
        }
        return "\nThese networks keep their own domain:\n" + lines.joined()
            + "To change one, run pipamctl network set NETWORK --domain DOMAIN.\n"
    }
}
