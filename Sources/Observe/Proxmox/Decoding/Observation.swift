import Inventory
import JSON
import ProxmoxGuests

/// The interfaces inside a guest, as its guest agent or Proxmox reports them.
enum Observation: Hashable {
    /// All interfaces, or as many as are kept.
    case interfaces([ObservedInterface])
    /// They could not be read, for this reason.
    case unknown(reason: AddressSilence)
}

extension Observation {
    /// Reads the answer of `agent/network-get-interfaces`. An agent that refuses the command
    /// answers with status 200 and an object instead of a list. Every system has a loopback, so an
    /// empty list is no answer either.
    init(agentAnswer data: JSONValue) {
        guard let items = data["result"]?.elements, !items.isEmpty else {
            self = .unknown(
                reason: AddressSilence(AgentRefusal.text(data) ?? "the guest agent sent no list"))
            return
        }
        self.init(items)
    }

    /// Reads the answer of `lxc/{vmid}/interfaces`, which is null for a stopped container.
    init(containerAnswer data: JSONValue) {
        guard let items = data.elements else {
            self = .unknown(reason: data == .null ? .stopped : "no list of interfaces came")
            return
        }
        self.init(items)
    }

    private init(_ items: [JSONValue]) {
        let interfaces = items.compactMap { item -> ObservedInterface? in
            guard let name = item["name"]?.text, name.utf8.count <= Bounds.text else { return nil }
            let mac = (item["hardware-address"] ?? item["hwaddr"])?.text
            return ObservedInterface(
                name: name, mac: mac.flatMap { MACAddress($0) }, addresses: Self.addresses(item))
        }
        self = .interfaces(Self.bounded(interfaces))
    }

    /// All interfaces in their order, if their number is within the limit. Otherwise a part that
    /// does not depend on their order, so that the next answer gives the same ones.
    private static func bounded(_ interfaces: [ObservedInterface]) -> [ObservedInterface] {
        let cost = { (interface: ObservedInterface) in 1 + interface.addresses.count }
        guard interfaces.reduce(0, { $0 + cost($1) }) > Bounds.observedAddresses else {
            return interfaces
        }
        var room = Bounds.observedAddresses
        var kept: [ObservedInterface] = []
        for interface in interfaces.filter({ $0.mac != nil }).sorted(by: { $0.name < $1.name }) {
            guard room > 0 else { break }
            kept.append(
                ObservedInterface(
                    name: interface.name, mac: interface.mac,
                    addresses: Array(interface.addresses.sorted().prefix(room))))
            room -= cost(interface)
        }
        return kept
    }

    /// Reads an interface's `ip-addresses`. Containers before pve-container 5.2.6 have only `inet`
    /// and `inet6`, the last address of each family.
    private static func addresses(_ item: JSONValue) -> [InterfaceAddress] {
        guard let list = item["ip-addresses"]?.elements else {
            return ["inet", "inet6"].compactMap { item[$0]?.text.flatMap { InterfaceAddress($0) } }
        }
        return list.compactMap { entry in
            // The prefix is a number from agents and a string from containers.
            guard let text = entry["ip-address"]?.text, let address = IPAddress(text),
                let prefix = entry["prefix"]?.integer
            else { return nil }
            // Older agents for Windows say -1.
            let unknown = address.isIPv4 ? 32 : 64
            return InterfaceAddress(address, prefixLength: prefix == -1 ? unknown : prefix)
        }
    }
}

/// An error that an agent reports inside an answer of status 200.
enum AgentRefusal {
    /// The agent's reason; `nil` if the answer is no such error.
    static func text(_ data: JSONValue) -> String? {
        guard let error = data["result"]?["error"] else { return nil }
        let parts = [error["class"]?.text, error["desc"]?.text].compactMap { $0 }
        let detail = parts.isEmpty ? "no reason given" : parts.joined(separator: ": ")
        return "the guest agent refuses: \(detail.oneLine)"
    }
}

/// The host name inside a guest, as its agent reports it: bounded here, judged elsewhere.
enum ReportedHostName {
    /// Extracts the host name from a guest agent's answer; `nil` if it is missing or invalid.
    static func read(_ data: JSONValue) -> String? {
        guard let name = data["result"]?["host-name"]?.text?.trimmed,
            (1...255).contains(name.utf8.count),
            name.utf8.allSatisfy({ $0 > 0x20 && $0 != 0x7F })
        else { return nil }
        return name
    }
}
