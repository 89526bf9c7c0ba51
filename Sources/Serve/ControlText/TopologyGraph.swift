package import Control
import TerminalText

extension TopologyAnswer {
    /// A graph in Graphviz's language, with a box for each host.
    package var graph: String {
        let hosts = hosts.map { host in
            "    subgraph \(Self.quoted("cluster \(host.name)")) {\n"
                + "        label=\(Self.quoted(host.name));\n"
                + (host.linkLines + host.guestLines).map { "        \($0);\n" }.joined() + "    }\n"
        }
        return "graph topology {\n    rankdir=LR;\n    node [shape=box];\n" + hosts.joined() + "}\n"
    }

    /// A quoted string of that language. Guests' names are tenants' input, so they are escaped.
    fileprivate static func quoted(_ text: String) -> String {
        let escaped = text.printable.map { $0 == "\"" || $0 == "\\" ? "\\\($0)" : "\($0)" }
        return "\"\(escaped.joined())\""
    }
}

extension TopologyAnswer.Host {
    /// The quoted Graphviz node ID of an interface or guest on this host.
    private func node(_ link: String) -> String { TopologyAnswer.quoted("\(name) \(link)") }

    fileprivate var linkLines: [String] {
        let nodes = links.map { "\(node($0.name)) [label=\(TopologyAnswer.quoted($0.name))]" }
        let byName = Dictionary(links.map { ($0.name, $0) }) { $1 }
        let edges = links.flatMap { link in
            // The two ends of a pair name each other, and get one edge.
            let below = link.below.flatMap { byName[$0] }.flatMap {
                $0.below == link.name && $0.name > link.name ? nil : $0
            }
            return [link.master.flatMap { byName[$0] }, below].compactMap(\.self).map { other in
                "\(node(other.name)) -- \(node(link.name))"
            }
        }
        return nodes + edges
    }

    fileprivate var guestLines: [String] {
        let guests = Dictionary(grouping: interfaces, by: \.id).sorted { $0.key < $1.key }
        let names = Set(links.map(\.name))
        return guests.flatMap { vmid, interfaces in
            let title = "\(vmid) \(interfaces[0].name ?? Wording.nothing)"
            let own =
                "\(node("guest \(vmid)")) [shape=ellipse, "
                + "label=\(TopologyAnswer.quoted(title))]"
            return [own]
                + interfaces.compactMap { interface in
                    // For a tag, Proxmox may have put it on another bridge than the configured one.
                    guard
                        let bridge = interface.path.first(where: names.contains) ?? interface.bridge
                    else { return nil }
                    let vlan = interface.vlan.map { ", VLAN \($0)" } ?? ""
                    let label =
                        interface.key + vlan
                        + (interface.hasUplink == false ? ", \(interface.noUplinkText)" : "")
                    return "\(node("guest \(vmid)")) -- \(node(bridge)) "
                        + "[label=\(TopologyAnswer.quoted(label))]"
                }
        }
    }
}
