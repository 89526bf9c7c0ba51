import Documents
import Inventory
import SettingsSchema

/// Sections of the earlier Go program that have no effect here. They are still checked, so that
/// mistakes in them are reported.
extension ConfigurationDecoder {
    /// Validates the obsolete `[raft]` section, and warns that `[cluster]` has replaced it.
    mutating func decodeWaiting() {
        let root = document
        let raft = root.section("raft")
        if !raft.entries.isEmpty {
            warn(
                root, "raft",
                "has no effect: [cluster] takes its place, and agents join with pipam enroll or "
                    + "pipamctl cluster join; remove this section")
        }
        let peers = raft.section("peers")
        for peer in peers.entries {
            let url = peer.node.text.flatMap { BaseURL($0) }
            if let number = Int(peer.key), number > 0, url != nil { continue }
            report(peers, peer.key, "wanted a node number above 0 and the peer's base URL")
        }
    }

    /// Checks rules that concern several sections.
    mutating func checkAcrossSections() {
        if configuration.quickInterval > configuration.collectInterval {
            report(document, "quick_interval", "is longer than collect_interval; make it shorter")
        }
        for mapping in configuration.mappings {
            for network in mapping.networks
            where configuration.skippedNetworks.contains(where: { $0.contains(network) }) {
                warn(
                    document, "skip_cidrs",
                    "covers \(network) of \(mapping.domain), so nothing in it is published")
            }
        }
        checkReverseZones()
        let known = Set(configuration.proxmox.routingDomains.values).union([.global])
        for mapping in configuration.mappings where !known.contains(mapping.routingDomain) {
            warn(
                document, "mapping",
                "\(mapping.domain) is for the routing domain \(mapping.routingDomain), which "
                    + "proxmox.routing_domains gives to no bridge, vnet or zone; add it there, or "
                    + "correct routing_domain")
        }
    }
}
