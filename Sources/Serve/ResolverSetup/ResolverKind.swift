package import Control
import Inventory
import TerminalText

/// A resolver, VPN or computer that can send queries for our zones to the agents.
package enum ResolverKind: String, Codable, Hashable, Sendable, CaseIterable {
    case adGuardHome = "adguard-home"
    case bind
    case dnsmasq
    case macOS = "macos"
    case mikroTik = "mikrotik"
    case noResolver = "none"
    case openWrt = "openwrt"
    case opnSense = "opnsense"
    case pfSense = "pfsense"
    case piHole = "pi-hole"
    case powerDNS = "powerdns"
    case powerDNS4 = "powerdns-4"
    case systemdResolved = "systemd-resolved"
    case tailscale
    case technitium
    case unbound
    case uniFi = "unifi"
    case windows
    case wireGuard = "wireguard"

    /// The resolver's product name.
    package var title: String {
        switch self {
        case .adGuardHome: "AdGuard Home"
        case .bind: "BIND 9"
        case .dnsmasq: "dnsmasq"
        case .macOS: "macOS"
        case .mikroTik: "MikroTik RouterOS 7.17 and later"
        case .noResolver: "I have no resolver that can forward"
        case .openWrt: "OpenWrt"
        case .opnSense: "OPNsense"
        case .pfSense: "pfSense"
        case .piHole: "Pi-hole 6"
        case .powerDNS: "PowerDNS Recursor 5.1 and later"
        case .powerDNS4: "PowerDNS Recursor 4 and 5.0"
        case .systemdResolved: "systemd-resolved"
        case .tailscale: "Tailscale and Headscale"
        case .technitium: "Technitium DNS Server"
        case .unbound: "Unbound"
        case .uniFi: "UniFi Network"
        case .windows: "Windows"
        case .wireGuard: "WireGuard"
        }
    }

    /// The configuration to paste, with comments that say where it belongs.
    package func recipe(_ plan: ForwardingPlan) -> String {
        settings(plan).text(for: self, plan)
    }

    /// Why the recipe is not printed unless the operator insists: it is known to hide other
    /// people's names at a provider. `nil` if it may be printed.
    package func objection(to plan: ForwardingPlan) -> ControlError? {
        // These two forward nothing themselves.
        guard self != .noResolver, self != .wireGuard,
            let hidden = plan.foreignNames.first(where: { ($0.count ?? 0) > 0 })
        else { return nil }
        let options = plan.guestsOnly.map { " --guests-only \($0)" }.joined()
        return .conflict(
            hidden.loss,
            remedy: "if your resolver gets the zone from that server, leave it so, since pipam "
                + "writes the guests' names there; to forward it all the same, run "
                + "pipamctl resolver \(rawValue)\(options) --hide-provider-names")
    }

    private func settings(_ plan: ForwardingPlan) -> Recipe {
        switch self {
        case .adGuardHome: plan.adGuardHome
        case .bind: plan.bind
        case .dnsmasq: plan.dnsmasq
        case .macOS: plan.macOS
        case .mikroTik: plan.mikroTik
        case .noResolver: plan.noResolver
        case .openWrt: plan.openWrt
        case .opnSense: plan.opnSense
        case .pfSense: plan.pfSense
        case .piHole: TableLayout.current.isTerminal ? plan.piHoleByHand : plan.piHoleScript
        case .powerDNS: plan.powerDNS
        case .powerDNS4: plan.powerDNS4
        case .systemdResolved: plan.systemdResolved
        case .tailscale: plan.tailscale
        case .technitium: plan.technitium
        case .unbound: plan.unbound
        case .uniFi: plan.uniFi
        case .windows: plan.windows
        case .wireGuard: plan.wireGuard
        }
    }
}
