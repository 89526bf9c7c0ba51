import ConfigurationFiles
import GuardedFiles
import Inventory

/// Evaluates Proxmox's firewall rules for connections to and from this host.
struct ProxmoxFirewall {
    /// New connections between this host and any other machine.
    struct Flow {
        var isInbound = true
        /// "tcp" or "udp".
        let transport: String
        /// The destination port.
        let port: UInt16
        let family: AddressFamily
        let interface: String
        /// This host's address; `nil` for any.
        var local: IPAddress?
    }

    /// The remote addresses of a flow, grouped by what the firewall does to their connections.
    struct Verdict {
        var admitted = AddressSet()
        /// `admitted`, plus the addresses whose fate depends on something unknown, such as an SDN
        /// IP set.
        var possible = AddressSet()
        /// Stopped by a rule of the host, which goes before any of the cluster.
        var stoppedByHost = AddressSet()
        /// Whether a matching ACCEPT rule names the port explicitly, by `dport` or a macro.
        var isDeliberate = false
    }

    /// The port of Proxmox's own page.
    static let proxmoxPort: UInt16 = 8006

    /// Proxmox's macros and the names in /etc/services, for ports that pipam is likely to have.
    private static let macros: [String: [String: [UInt16]]] = [
        "dns": ["udp": [53], "tcp": [53]], "http": ["tcp": [80]], "https": ["tcp": [443]],
        "web": ["tcp": [80, 443]], "pmg": ["tcp": [8006]],
    ]
    private static let services: [Substring: UInt16] = [
        "domain": 53, "domain-s": 853, "http": 80, "https": 443,
    ]

    private let cluster: FirewallFile
    let host: FirewallFile
    private var aliases: [String: String]
    /// The IP sets, keyed by name and address family.
    private var sets: [String: [AddressFamily: AddressSet]] = [:]

    /// Builds the firewall from `cluster.fw` and `host.fw`; `nil` if it is disabled.
    ///
    /// - Parameter localNetwork: that of the host's name, which Proxmox adds to the IP set
    ///   "management".
    init?(cluster: FirewallFile, host: FirewallFile, localNetwork: () -> CIDR?) {
        // A higher number is a time, with which Proxmox turns the firewall on for one minute.
        guard cluster.options["enable"] == "1", host.options["enable"] != "0" else { return nil }
        self.cluster = cluster
        self.host = host
        aliases = cluster.aliases
        aliases["local_network"] = aliases["local_network"] ?? localNetwork()?.description
        sets = cluster.sets.merging(["management": ["local_network"]], uniquingKeysWith: +)
            .mapValues { [.ipv4: members($0, family: .ipv4), .ipv6: members($0, family: .ipv6)] }
    }

    /// The interfaces that rules are limited to.
    var interfaces: Set<String> { Set((host.rules + cluster.rules).compactMap { $0.options["i"] }) }

    /// Works out which remote addresses the firewall allows for a flow. For each address, the first
    /// rule that matches decides.
    func verdict(on flow: Flow) -> Verdict {
        var verdict = Verdict()
        var undecided = AddressSet.all(family: flow.family)
        let (far, near) = flow.isInbound ? ("source", "dest") : ("dest", "source")
        let own = rules(in: host, for: flow)
        for (place, rule) in (own + rules(in: cluster, for: flow)).enumerated() {
            let others = addresses(rule.options[far], flow)
            let locals = addresses(rule.options[near], flow)
            let isLocal =
                rule.options[near] == nil
                ? true : flow.local.flatMap { locals?.contains($0.number) }
            guard isLocal != false, locals?.isEmpty != true else { continue }
            let matched = others?.intersection(undecided) ?? undecided
            if rule.action == "ACCEPT", !matched.isEmpty {
                verdict.possible.formUnion(matched)
                if (rule.options["dport"] ?? rule.macro) != nil { verdict.isDeliberate = true }
            }
            guard others != nil, isLocal != nil, rule.options["sport"] == nil else { continue }
            undecided.subtract(matched)
            if rule.action == "ACCEPT" {
                verdict.admitted.formUnion(matched)
            } else if place < own.count {
                verdict.stoppedByHost.formUnion(matched)
            }
        }
        verdict.admitted.formUnion(undecided.intersection(admittedByDefault(flow)))
        verdict.possible.formUnion(verdict.admitted)
        return verdict
    }

    private func admittedByDefault(_ flow: Flow) -> AddressSet {
        let policy =
            flow.isInbound
            ? cluster.options["policy_in"] ?? "drop" : cluster.options["policy_out"] ?? "accept"
        if policy == "accept" { return .all(family: flow.family) }
        guard flow.isInbound, flow.port == Self.proxmoxPort else { return AddressSet() }
        return sets["management"]?[flow.family] ?? AddressSet()
    }

    /// The rules for the flow's direction, interface and port, with groups replaced by theirs.
    private func rules(in file: FirewallFile, for flow: Flow) -> [FirewallFile.Rule] {
        let names = [flow.transport, flow.transport == "tcp" ? "6" : "17"]
        return file.rules.filter { ($0.options["i"] ?? flow.interface) == flow.interface }
            .flatMap { $0.kind == "group" ? cluster.groups[$0.action.lowercased()] ?? [] : [$0] }
            .filter { rule in
                guard rule.kind == (flow.isInbound ? "in" : "out"),
                    ["ACCEPT", "DROP", "REJECT"].contains(rule.action),
                    rule.options["proto"].map({ names.contains($0.lowercased()) }) ?? true,
                    rule.options["dport"].map({ Self.includes($0, flow.port) }) ?? true
                else { return false }
                guard let macro = rule.macro else { return true }
                return Self.macros[macro]?[flow.transport]?.contains(flow.port) == true
            }
    }

    /// Whether a rule's port list contains the port.
    ///
    /// - Parameter ports: such as "22,53,8000:8999".
    private static func includes(_ ports: String, _ port: UInt16) -> Bool {
        ports.split(separator: ",").contains { item in
            let ends = item.split(separator: ":").compactMap { UInt16($0) ?? services[$0] }
            guard let low = ends.first, let high = ends.last else { return false }
            return low <= port && port <= high
        }
    }

    // MARK: Addresses

    /// Resolves a rule's source or destination to addresses. `nil` for an IP set of SDN, such as
    /// `vnet1-all`. Proxmox skips a rule with any other name that is not defined.
    ///
    /// - Parameter text: a list, an alias, or an IP set after "+"; `nil` for all.
    private func addresses(_ text: String?, _ flow: Flow) -> AddressSet? {
        guard let text = text?.lowercased() else { return .all(family: flow.family) }
        guard text.hasPrefix("+") else {
            return members(text.split(separator: ",").map(String.init), family: flow.family)
        }
        let isOfSDN =
            text.hasPrefix("+sdn/")
            || ["-all", "-gateway", "-dhcp"].contains(where: text.hasSuffix)
        return sets[String(text.dropFirst().trimmingPrefix("dc/"))]?[flow.family]
            ?? (isOfSDN ? nil : AddressSet())
    }

    /// The addresses that the entries of an IP set or address list cover. The narrowest entry
    /// decides whether an address is a member, or excepted by "!".
    private func members(_ entries: [String], family: AddressFamily) -> AddressSet {
        var bySize: [UInt128: [Bool: [ClosedRange<UInt128>]]] = [:]
        for entry in entries {
            let name = String(entry.lowercased().trimmingPrefix("!").trimmingPrefix("dc/"))
            let text = aliases[name] ?? name
            guard
                let range = AddressRange(text: InterfaceAddress(text)?.network.description ?? text),
                range.first.family == family
            else { continue }
            let size = range.last.number - range.first.number
            bySize[size, default: [:]][entry.hasPrefix("!"), default: []].append(range.numbers)
        }
        return bySize.sorted { $0.key > $1.key }.reduce(into: AddressSet()) { members, group in
            members.formUnion(AddressSet(numbers: group.value[false] ?? []))
            members.subtract(AddressSet(numbers: group.value[true] ?? []))
        }
    }
}

extension ProxmoxFirewall {
    /// This host's firewall; `nil` if it is off, or a file cannot be read just now.
    static func current(localNetwork: () -> CIDR?) -> Self? {
        let root = Configuration.Cluster.proxmoxRoot
        let read = { (path: String) -> FirewallFile? in
            let file = try? FileContent(
                path: FileCopies.readable(path), maximumOctets: ProxmoxFileSystem.maximumOctets)
            return file.map { FirewallFile(String(decoding: $0.octets, as: UTF8.self)) }
        }
        let own = "\(root)/local/host.fw"
        guard let cluster = read("\(root)/firewall/cluster.fw"),
            let host = FileContent.exists(own) ? read(own) : FirewallFile("")
        else { return nil }
        return Self(cluster: cluster, host: host, localNetwork: localNetwork)
    }
}
