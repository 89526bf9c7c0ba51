import ConfigurationFiles
import GuardedFiles
import Inventory

/// What Proxmox's firewall does with a new connection to or from this host. Where that depends on
/// something unknown, such as the client's address, the connection counts as allowed.
struct ProxmoxFirewall {
    /// The first packet of a connection.
    struct Packet {
        var isInbound = true
        /// "tcp" or "udp".
        let transport: String
        let port: UInt16
        let isIPv6: Bool
        /// `nil` for any address.
        var source: IPAddress?
        var destination: IPAddress?
    }

    /// What stops a packet. The host's rules go before the cluster's.
    enum Obstacle {
        case host, cluster
    }

    private enum Match: Comparable {
        case no, maybe, yes
    }

    /// Proxmox's macros and the names in /etc/services, for ports that pipam is likely to have.
    private static let macros: [String: [String: [UInt16]]] = [
        "dns": ["udp": [53], "tcp": [53]], "http": ["tcp": [80]], "https": ["tcp": [443]],
        "web": ["tcp": [80, 443]],
    ]
    private static let services: [Substring: UInt16] = [
        "domain": 53, "domain-s": 853, "http": 80, "https": 443,
    ]

    let cluster: FirewallFile
    let host: FirewallFile

    /// `nil` if the packet passes.
    func obstacle(to packet: Packet) -> Obstacle? {
        // A higher number is a time, with which Proxmox turns the firewall on for one minute.
        guard cluster.options["enable"] == "1", host.options["enable"] != "0" else { return nil }
        if let passes = decide(host.rules, packet) { return passes ? nil : .host }
        let policy =
            packet.isInbound
            ? cluster.options["policy_in"] ?? "drop" : cluster.options["policy_out"] ?? "accept"
        return decide(cluster.rules, packet) ?? (policy == "accept") ? nil : .cluster
    }

    /// Whether the rules let the packet pass; `nil` if they leave it to later ones.
    private func decide(_ rules: [FirewallFile.Rule], _ packet: Packet) -> Bool? {
        for outer in rules {
            let members =
                outer.kind == "group" ? cluster.groups[outer.action.lowercased()] : [outer]
            for rule in members ?? [] where rule.kind == (packet.isInbound ? "in" : "out") {
                let match = min(match(rule, packet), outer.options["i"] == nil ? .yes : .maybe)
                if rule.action == "ACCEPT", match != .no { return true }
                if ["DROP", "REJECT"].contains(rule.action), match == .yes { return false }
            }
        }
        return nil
    }

    private func match(_ rule: FirewallFile.Rule, _ packet: Packet) -> Match {
        let options = rule.options
        let names = [packet.transport, packet.transport == "tcp" ? "6" : "17"]
        guard options["proto"].map({ names.contains($0.lowercased()) }) ?? true,
            options["dport"].map({ Self.includes($0, packet.port) }) ?? true,
            rule.macro.map({ Self.macros[$0]?[packet.transport]?.contains(packet.port) == true })
                ?? true
        else { return .no }
        return min(
            options["i"] == nil && options["sport"] == nil ? .yes : .maybe,
            match(options["source"], packet.source, isIPv6: packet.isIPv6),
            match(options["dest"], packet.destination, isIPv6: packet.isIPv6))
    }

    /// - `ports`: such as "22,53,8000:8999".
    private static func includes(_ ports: String, _ port: UInt16) -> Bool {
        ports.split(separator: ",").contains { item in
            let ends = item.split(separator: ":").compactMap { UInt16($0) ?? services[$0] }
            guard let low = ends.first, let high = ends.last else { return false }
            return low <= port && port <= high
        }
    }

    // MARK: Addresses

    /// - `addresses`: a list, an alias, or an IP set after "+"; `nil` for all.
    private func match(_ addresses: String?, _ address: IPAddress?, isIPv6: Bool) -> Match {
        guard let addresses = addresses?.lowercased() else { return .yes }
        let best = { (items: [String]) in
            items.map { match(item: $0, address, isIPv6: isIPv6) }.max() ?? .no
        }
        guard addresses.hasPrefix("+") else {
            return best(addresses.split(separator: ",").map(String.init))
        }
        let name = String(addresses.dropFirst().trimmingPrefix("dc/"))
        guard let entries = cluster.sets[name] else { return .maybe }
        let included = best(entries.filter { !$0.hasPrefix("!") })
        let excepted = best(entries.filter { $0.hasPrefix("!") }.map { String($0.dropFirst()) })
        if excepted == .yes { return min(included, .maybe) }
        // Proxmox adds the hosts' own network to this set.
        return name == "management" ? max(included, .maybe) : included
    }

    private func match(item: String, _ address: IPAddress?, isIPv6: Bool) -> Match {
        let text = cluster.aliases[String(item.lowercased().trimmingPrefix("dc/"))] ?? item
        let network = CIDR(text)
        let ends =
            network.map { [$0.network] } ?? text.split(separator: "-").compactMap { IPAddress($0) }
        guard let low = ends.first, let high = ends.last else { return .maybe }
        guard (low.bitWidth == 128) == isIPv6 else { return .no }
        guard let address else { return network?.prefixLength == 0 ? .yes : .maybe }
        return network?.contains(address) ?? (low <= address && address <= high) ? .yes : .no
    }
}

extension ProxmoxFirewall {
    /// This host's firewall; `nil` if it was never set up, or a file cannot be read just now.
    static func current(root: String = Configuration.Cluster.proxmoxRoot) -> Self? {
        let read = { (path: String) -> FirewallFile? in
            let file = try? FileContent(
                path: FileCopies.readable(path), maximumOctets: ProxmoxFileSystem.maximumOctets)
            return file.map { FirewallFile(String(decoding: $0.octets, as: UTF8.self)) }
        }
        let own = "\(root)/local/host.fw"
        guard let cluster = read("\(root)/firewall/cluster.fw"),
            let host = FileContent.exists(own) ? read(own) : FirewallFile("")
        else { return nil }
        return Self(cluster: cluster, host: host)
    }
}
