package import Control
import TerminalText

extension TopologyAnswer {
    /// A tree for each host, from its bridges to the guests on them.
    package var text: String {
        guard !hosts.isEmpty else { return "No host is known.\n" }
        return hosts.map(\.tree.text).joined(separator: "\n")
            + section("Not applied on the host", hosts.filter(\.hasPendingChanges).map(\.pending))
            + driftSection(hosts.flatMap(\.drifts))
            + section("Addresses that several guests have", prose: duplicates.map(\.line))
    }
}

/// Differences between hosts' networks and guests' configurations, and how to correct them.
func driftSection(_ lines: [String]) -> String {
    guard !lines.isEmpty else { return "" }
    return section("Not as configured", prose: lines) + """

          Stop and start a guest to connect it as configured, or change its network
          device in Proxmox. A missing bridge has to be made on the host first.

        """
}

extension TopologyAnswer.Duplicate {
    package var line: String {
        let holders = holders.map { holder in
            "\(holder.id) \(holder.name ?? Wording.nothing) \(holder.interface) on \(holder.node)"
                + (holder.isRunning ? "" : " (stopped)")
        }
        return "\(address): \(holders.joined(separator: ", "))"
    }
}

extension TopologyAnswer.Host {
    /// The advice for a host whose network configuration has unapplied changes.
    fileprivate var pending: String {
        "\(name): see Network in Proxmox, then Apply Configuration or Revert"
    }

    /// One line for each guest NIC whose connection differs from its configuration.
    fileprivate var drifts: [String] {
        interfaces.compactMap { interface in
            interface.drift.map { "\(interface.title): \($0)" }
        }
    }

    fileprivate var tree: TextTree {
        let guests = Dictionary(grouping: interfaces) { $0.bridge ?? "" }
        let bridges = links.filter { $0.isBridge && (guests[$0.name] != nil || !isDerived($0)) }
        var branches = bridges.map { bridge in
            let ports = links.filter { $0.master == bridge.name }.map(described)
            let way = ports.isEmpty ? ", no uplink" : " over \(ports.joined(separator: " and "))"
            return TextTree(
                label: bridge.title + way,
                branches: Self.branches(of: guests[bridge.name] ?? [], isMarked: ports.isEmpty))
        }
        let known = Set(bridges.map(\.name))
        for (bridge, interfaces) in guests.sorted(by: { $0.key < $1.key })
        where !known.contains(bridge) {
            let note = isReported && !bridge.isEmpty ? ", which is not there" : ""
            branches.append(
                TextTree(
                    label: bridge.isEmpty ? "on no bridge" : bridge + note,
                    branches: Self.branches(of: interfaces, isMarked: true)))
        }
        return TextTree(
            label: isReported ? name : "\(name), by its guests' configuration", branches: branches)
    }

    /// Guests without a VLAN first, then VLAN by VLAN.
    ///
    /// - Parameter isMarked: whether the bridge's line already says that there is no uplink.
    private static func branches(of interfaces: [TopologyAnswer.Interface], isMarked: Bool)
        -> [TextTree]
    {
        let groups = Dictionary(grouping: interfaces) { $0.vlan ?? 0 }
        let plain = (groups[0] ?? []).map { $0.leaf(isMarked: isMarked) }
        return plain
            + groups.filter { $0.key != 0 }.sorted { $0.key < $1.key }.map { vlan, interfaces in
                let isCutOff = !isMarked && interfaces.haveUplink == false
                return TextTree(
                    label: "VLAN \(vlan)" + (isCutOff ? ", no uplink" : ""),
                    branches: interfaces.map { $0.leaf(isMarked: isMarked || isCutOff) })
            }
    }

    // MARK: Links

    /// Whether Proxmox created this bridge (`vmbr1v50`) for a VLAN tag on a bridge that is not VLAN
    /// aware. Its guests are shown on the original bridge.
    private func isDerived(_ bridge: TopologyAnswer.Link) -> Bool {
        guard let mark = bridge.name.lastIndex(of: "v"), mark != bridge.name.startIndex,
            bridge.name[mark...].dropFirst().allSatisfy(\.isNumber)
        else { return false }
        return links.contains { $0.isBridge && $0.name == bridge.name[..<mark] }
    }

    /// Describes an uplink with its bond members, parent or peer: "bond0 (eno1, eno2)", "eno2.50 on
    /// eno2", "ln_vnet1 to vmbr0v50".
    private func described(_ link: TopologyAnswer.Link) -> String {
        let members = links.filter { $0.master == link.name && link.type == .bond }.map(\.name)
        let own = members.isEmpty ? link.name : "\(link.name) (\(members.joined(separator: ", ")))"
        guard let below = links.first(where: { $0.name == link.below }) else { return own }
        // The two ends of a pair name each other.
        if below.below == link.name { return below.master.map { "\(own) to \($0)" } ?? own }
        return "\(own) on \(below.isBridge ? below.name : described(below))"
    }
}

extension TopologyAnswer.Link {
    fileprivate var isBridge: Bool { type == .bridge || type == .vlanBridge }

    fileprivate var title: String { type == .vlanBridge ? "\(name) (VLAN aware)" : name }
}

extension TopologyAnswer.Interface {
    fileprivate var title: String { "\(id) \(name ?? Wording.nothing) \(key)" }

    /// A guest that may tag frames itself can still have an uplink in those VLANs. Of a stopped
    /// one, only its own tag is known.
    var noUplinkText: String {
        !trunks.isEmpty || status == "stopped" && vlan == nil
            ? "no uplink without a tag" : "no uplink"
    }

    /// - Parameter isMarked: whether a line above already says that there is no uplink.
    fileprivate func leaf(isMarked: Bool) -> TextTree {
        var parts = [title] + addresses
        if !trunks.isEmpty { parts.append("tagged \(trunks.joined(separator: " "))") }
        if status != "running" { parts.append(status) }
        if drift != nil { parts.append("not as configured") }
        if hasUplink == false, !isMarked { parts.append(noUplinkText) }
        if let lostReplies { parts.append(lostReplies) }
        return TextTree(label: parts.joined(separator: ", "))
    }
}
