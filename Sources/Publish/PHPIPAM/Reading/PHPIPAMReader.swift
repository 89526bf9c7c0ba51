import HTTPClient
import Inventory
import JSON
package import Planning

/// Reads subnets and addresses from phpIPAM.
package struct PHPIPAMReader: Sendable {
    let client: PHPIPAMClient

    /// Reads subnets, sections and VRFs. Throws if the custom field for marks is too short.
    ///
    /// - Parameter needsVRFs: some guest is in a routing domain of its own.
    package func networks(needsVRFs: Bool) async throws(ProviderError) -> PHPIPAMNetworks {
        var networks = PHPIPAMNetworks()
        let answer = try await client.send(.get, "addresses/custom_fields/")
        let fields = try answer.object()?.members ?? [:]
        networks.markField = try Self.markField(among: fields)
        networks.defaults = fields.compactMapValues(PHPIPAMDefault.init)
        networks.requiredFields =
            fields.filter { $0.value["Null"]?.text == "NO" && networks.defaults[$0.key] == nil }
            .keys.sorted()
        for section in try await client.send(.get, "sections/").list() {
            guard let id = section["id"]?.integer else { continue }
            networks.sections[id] = section["name"]?.text ?? ""
        }
        if needsVRFs {
            for vrf in try await client.send(.get, "vrf/").list() {
                guard let name = vrf["name"]?.text else { continue }
                networks.vrfs[name] = (vrf["vrfId"] ?? vrf["id"])?.integer
            }
        }
        for value in try await subnets(of: networks.sections.keys.sorted()) {
            if let subnet = PHPIPAMSubnet(value) {
                networks.add(subnet)
            } else if value["isFolder"]?.flag == true, let id = value["id"]?.integer {
                networks.folders[id] = value["sectionId"]?.integer ?? 0
            }
        }
        return networks
    }

    private func subnets(of sections: [Int]) async throws(ProviderError) -> [JSONValue] {
        let all = try await client.send(.get, "subnets/all/")
        guard all.status == 500 else { return try all.list() }
        // This is a failure, or the answer of a server without any subnet.
        var subnets: [JSONValue] = []
        for id in sections {
            subnets += try await client.send(.get, "sections/\(id)/subnets/").list()
        }
        return subnets
    }

    /// The custom field for marks; `nil` if there is none.
    private static func markField(
        among fields: [String: JSONValue]
    ) throws(ProviderError) -> String? {
        guard
            let (name, field) = fields.first(where: {
                AddressMark.fieldNames.contains($0.key.lowercased())
            })
        else { return nil }
        let type = field["type"]?.text ?? ""
        let length = Int(type.drop { $0 != "(" }.dropFirst().prefix { $0 != ")" })
        let isText = type.lowercased().contains("char") || type.lowercased().contains("text")
        guard isText, (length ?? .max) >= AddressMark.maximumLength else {
            throw ProviderError(
                "phpIPAM's custom field \(name) is a \(type), which cannot hold pipam's mark",
                remedy: "make it varchar of \(AddressMark.maximumLength) or longer")
        }
        return name
    }

    /// Lists every address, or at least those in `prefixes`. Throws if a subnet in `sections`
    /// cannot be read; transient failures of others are recorded in the listing's `gaps`.
    func everything(
        _ networks: PHPIPAMNetworks, in prefixes: [CIDR]? = nil, needing sections: Set<String>?
    ) async throws(ProviderError) -> PHPIPAMListing {
        // Version 1.3 has no such list, and later ones fail at it where there is no address.
        if let answer = await client.listAll("addresses/all/"), answer.isSuccess {
            return PHPIPAMListing(rows: rows(try answer.list(), networks))
        }
        let subnets = networks.subnets.values.filter { subnet in
            prefixes?.contains { $0.contains(subnet.network) || subnet.network.contains($0) }
                ?? true
        }
        var listing = PHPIPAMListing()
        for id in (subnets.map(\.id) + networks.folders.keys).sorted() {
            do throws(ProviderError) {
                listing.rows += try await rows(inSubnet: id, networks)
            } catch {
                guard error.isTransient, !networks.isInside(id, sections) else { throw error }
                listing.gaps.append(.init(id: id, subnet: networks.subnets[id], error: error))
            }
        }
        return listing
    }

    /// Searches for those of `addresses` whose subnets could not be listed, one request each, and
    /// adds the rows found.
    func fill(
        _ listing: inout PHPIPAMListing, with addresses: some Sequence<IPAddress>,
        _ networks: PHPIPAMNetworks
    ) async throws(ProviderError) {
        let gaps = Set(listing.gaps.map(\.id))
        let found = try await rows(of: Set(addresses.filter(listing.mayLack)), networks)
        listing.rows += found.filter { gaps.contains($0.subnet) }
    }

    private func rows(
        inSubnet id: Int, _ networks: PHPIPAMNetworks
    ) async throws(ProviderError) -> [PHPIPAMRow] {
        do {
            return rows(try await client.send(.get, "subnets/\(id)/addresses/").list(), networks)
        } catch {
            guard error.isTransient, let prefix = networks.subnets[id]?.network else { throw error }
            throw ProviderError(
                .transient, reason: "cannot read the addresses of \(prefix): \(error.reason)",
                remedy: "if it has many thousands, raise PHP's memory_limit; else \(error.remedy)")
        }
    }

    /// The addresses with our mark; `nil` if the server cannot search for them.
    func marked(
        by settings: PHPIPAMSettings, _ networks: PHPIPAMNetworks
    ) async throws(ProviderError) -> [PHPIPAMRow]? {
        let field = networks.markField ?? PHPIPAMField.owner.rawValue
        var found: [PHPIPAMRow] = []
        for cluster in [settings.cluster] + settings.former.ids {
            let answer = await client.listAll(
                "addresses/?filter_by=\(field)&filter_value=\(cluster)&filter_match=partial")
            guard let answer, answer.isSuccess || answer.status == 404 else { return nil }
            found += rows(try answer.list(), networks).filter { $0.mark != nil }
        }
        return found
    }

    /// All rows of some addresses.
    func rows(
        of addresses: Set<IPAddress>, _ networks: PHPIPAMNetworks
    ) async throws(ProviderError) -> [PHPIPAMRow] {
        var found: [PHPIPAMRow] = []
        for address in addresses.sorted() {
            let answer = try await client.send(.get, "addresses/search/\(address)/")
            found += rows(try answer.list(), networks).filter { $0.address == address }
        }
        return found
    }

    /// One address as it stands now; `nil` if it is gone.
    func row(
        _ id: Int, _ networks: PHPIPAMNetworks
    ) async throws(ProviderError) -> PHPIPAMRow? {
        try await client.send(.get, "addresses/\(id)/").object().flatMap {
            PHPIPAMRow($0, networks)
        }
    }

    private func rows(_ values: [JSONValue], _ networks: PHPIPAMNetworks) -> [PHPIPAMRow] {
        values.compactMap { PHPIPAMRow($0, networks) }
    }
}
