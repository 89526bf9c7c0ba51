import Control
import TerminalText

/// A resolver that can forward queries for our zones to the agents.
package enum ResolverKind: String, Codable, Hashable, Sendable, CaseIterable {
    case adGuardHome = "adguard-home"
    case bind
    case dnsmasq
    case mikroTik = "mikrotik"
    case openWrt = "openwrt"
    case opnSense = "opnsense"
    case pfSense = "pfsense"
    case piHole = "pi-hole"
    case powerDNS = "powerdns"
    case powerDNS4 = "powerdns-4"
    case systemdResolved = "systemd-resolved"
    case technitium
    case unbound
    case uniFi = "unifi"
    case windows

    /// The resolver's product name.
    package var title: String {
        switch self {
        case .adGuardHome: "AdGuard Home"
        case .bind: "BIND 9"
        case .dnsmasq: "dnsmasq"
        case .mikroTik: "MikroTik RouterOS 7.17 and later"
        case .openWrt: "OpenWrt"
        case .opnSense: "OPNsense"
        case .pfSense: "pfSense"
        case .piHole: "Pi-hole 6"
        case .powerDNS: "PowerDNS Recursor 5.1 and later"
        case .powerDNS4: "PowerDNS Recursor 4 and 5.0"
        case .systemdResolved: "systemd-resolved"
        case .technitium: "Technitium DNS Server"
        case .unbound: "Unbound"
        case .uniFi: "UniFi Network"
        case .windows: "Windows"
        }
    }

    /// The configuration to paste, with comments that say where it belongs.
    package func recipe(_ plan: ForwardingPlan) -> String {
        plan.heading(for: self) + settings(plan)
    }

    private func settings(_ plan: ForwardingPlan) -> String {
        switch self {
        case .adGuardHome: plan.adGuardHome
        case .bind: plan.bind
        case .dnsmasq: plan.dnsmasq
        case .mikroTik: plan.mikroTik
        case .openWrt: plan.openWrt
        case .opnSense: plan.opnSense
        case .pfSense: plan.pfSense
        case .piHole: plan.piHole
        case .powerDNS: plan.powerDNS
        case .powerDNS4: plan.powerDNS4
        case .systemdResolved: plan.systemdResolved
        case .technitium: plan.technitium
        case .unbound: plan.unbound
        case .uniFi: plan.uniFi
        case .windows: plan.windows
        }
    }

    /// The characters that begin a comment.
    fileprivate var commentMark: String { self == .bind ? "//" : "#" }
}

extension ForwardingPlan {
    /// The comment at the top of a recipe: what the recipe does, and what it leaves out.
    fileprivate func heading(for kind: ResolverKind) -> String {
        let reverse = zones.count - forwardZones.count
        var names = forwardZones.map(\.name)
        if reverse > 0 { names.append(Wording.count(reverse, "reverse zone")) }
        let silent = servers.filter { !$0.isAnswering }.map(\.node)
        var lines = [
            "\(kind.title): \(names.joined(separator: ", ")) from "
                + "\(servers.map(\.node).joined(separator: ", ")).",
            "When zones or hosts are added: pipamctl resolver \(kind.rawValue)"
                + (reverse > 0 ? ", with the same --guests-only" : ""),
        ]
        if let first = sharedZones.first {
            let rest = sharedZones.count > 1 ? " and \(sharedZones.count - 1) more" : ""
            lines += [
                "Left out: the reverse zone \(first)\(rest). Whoever answers the names of these",
                "addresses now goes on to do so, usually the router. It knows phones and laptops,",
                "and pipam knows only guests. For a network that only guests are in, add",
                "--guests-only NETWORK to the command, or --guests-only all.",
            ]
            if kind.isDnsmasq {
                lines.append("Add it too if this is your DHCP server: its leases keep their names.")
            }
        }
        if !silent.isEmpty {
            lines.append(
                "\(silent.joined(separator: ", ")) did not answer, so its address may be wrong.")
        }
        if furtherServers > 0 {
            lines.append("Left out: \(Wording.count(furtherServers, "further host")).")
        }
        if !oddZones.isEmpty {
            lines.append(
                "Left out, since it cannot forward them: \(oddZones.joined(separator: ", ")).")
        }
        return lines.map { "\(kind.commentMark) \($0.printable)\n" }.joined() + "\n"
    }

    /// The lines below a remark; empty if there are no lines.
    static func remarked(_ remark: String, _ lines: [String]) -> [String] {
        lines.isEmpty ? [] : [remark] + lines
    }

    /// The lines as one text.
    static func lines(_ lines: [String]) -> String { lines.map { $0 + "\n" }.joined() }
}
