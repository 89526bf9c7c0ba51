import ClusterState
import Control
import Inventory
import Records
import Zones

extension UpdateKey {
    /// Returns the key with the rights that a request gives. Omitted rights stay as they are, or
    /// get the client's defaults if the kind of client changes.
    func changed(
        by request: UpdateKeyRequest, in state: ReplicatedState
    ) throws(ControlError) -> UpdateKey {
        var key = self
        let zones = state.zones
        if let client = request.client, client.rawValue != key.client {
            guard !request.adds else {
                throw .invalid(
                    "another client replaces the key's rights",
                    remedy: "give --for and --add in separate commands")
            }
            key.adapt(to: client, in: zones)
        }
        if let client = request.client {
            key.allowsHashLabels = client == .dnsweaver
        }
        if !request.zones.isEmpty {
            key.subtrees = try Self.subtrees(request.zones, in: zones)
        }
        if !request.networks.isEmpty {
            key.networks = try Self.networks(request.networks, in: zones)
            // A network is given for its PTR records.
            key.types = Set(key.types + [.ptr]).sorted()
        }
        if !request.types.isEmpty { key.types = try Self.types(request.types) }
        if request.adds {
            key.subtrees = Set(subtrees + key.subtrees).sorted()
            key.networks = networks + key.networks.filter { !networks.contains($0) }
            key.types = Set(types + key.types + (request.networks.isEmpty ? [] : [.ptr])).sorted()
            guard key.subtrees.count <= max(subtrees.count, Self.scopeLimit),
                key.networks.count <= max(networks.count, Self.scopeLimit)
            else {
                throw .invalid(
                    "a key can have \(Self.scopeLimit) zones, and as many networks",
                    remedy: "replace them with fewer and wider ones, without --add")
            }
        }
        guard !key.subtrees.isEmpty || !key.networks.isEmpty else {
            throw .conflict(
                "there is no zone that the key could write to",
                remedy: "run pipamctl setup, or pipamctl zone add")
        }
        return key
    }

    /// Gives the key the default rights for this kind of client.
    private mutating func adapt(to client: UpdateClient, in zones: ZoneSet) {
        switch client {
        case .kea: types = [.a, .ptr, .txt, .aaaa, .dhcid]
        case .traefik, .certbot, .proxmox: types = [.txt]
        case .externalDNS: types = [.a, .cname, .txt, .aaaa]
        case .dnsweaver: types = [.a, .cname, .txt, .aaaa, .srv]
        case .pipam: types = [.a, .cname, .ptr, .txt, .aaaa]
        case .nsupdate: types = Self.possibleTypes
        }
        self.client = client.rawValue
        // Traefik follows aliases, and then writes its challenge at their target.
        isForChallenges = client == .certbot || client == .proxmox
        apexPrefixes = client == .dnsweaver ? ["_dnsweaver", "_dw-"] : []
        if subtrees.isEmpty {
            subtrees = zones.zones.keys.filter { $0 != zones.catalog && !$0.isReverse }
                .sorted()
        }
        if client != .kea, client != .pipam {
            networks = []
        } else if networks.isEmpty {
            networks = zones.reverseNetworks.map(\.network)
        }
    }

    private static func subtrees(
        _ texts: [String], in zones: ZoneSet
    ) throws(ControlError) -> [DomainName] {
        var names: Set<DomainName> = []
        for text in texts {
            guard let name = DomainName(text), zones.holds(name) else {
                throw .invalid(
                    "\(text) is in none of the zones", remedy: "pipamctl zone list shows them")
            }
            names.insert(name)
        }
        return names.sorted()
    }

    private static func networks(_ texts: [String], in zones: ZoneSet) throws(ControlError)
        -> [CIDR]
    {
        var networks: [CIDR] = []
        for text in texts {
            guard let network = CIDR(text) else {
                throw .invalid("\(text) is not a network", remedy: "give one such as 10.0.0.0/24")
            }
            let reverse = zones.reverseNetworks.map(\.network)
            guard reverse.contains(where: { $0.contains(network) || network.contains($0) }) else {
                throw .invalid(
                    "there is no reverse zone for \(network)",
                    remedy: "pipamctl network add declares the network")
            }
            if !networks.contains(network) { networks.append(network) }
        }
        return networks
    }

    private static func types(_ texts: [String]) throws(ControlError) -> [RecordType] {
        var types: Set<RecordType> = []
        for text in texts {
            guard let type = RecordType(mnemonic: text.uppercased()), possibleTypes.contains(type)
            else {
                throw .invalid(
                    "a key cannot write records of type \(text)",
                    remedy: "choose from "
                        + possibleTypes.map(\.description).joined(separator: ", "))
            }
            types.insert(type)
        }
        return types.sorted()
    }
}
