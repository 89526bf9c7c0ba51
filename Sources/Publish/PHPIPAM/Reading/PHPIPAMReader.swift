import HTTPClient
import Inventory
package import Planning

/// Reads subnets and addresses from phpIPAM.
package struct PHPIPAMReader: Sendable {
    let client: PHPIPAMClient

    /// Reads subnets, sections and VRFs. Throws if the custom field for marks is too short.
    ///
    /// - `needsVRFs`: some guest is in a routing domain of its own.
    package func networks(needsVRFs: Bool) async throws(ProviderError) -> PHPIPAMNetworks {
        var networks = PHPIPAMNetworks()
        let answer = try await client.send(.get, "addresses/custom_fields/")
        let fields = try answer.object()?.members ?? [:]
        networks.markField = try Self.markField(among: fields)
        networks.requiredFields =
            fields.filter { $0.value["Null"]?.text == "NO" && $0.value["Default"] == nil }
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
        let subnets = try await client.send(.get, "subnets/all/")
        // If there is no subnet at all, phpIPAM answers with an error.
        for value in subnets.status == 500 ? [] : try subnets.list() {
            if let subnet = PHPIPAMSubnet(value) { networks.add(subnet) }
        }
        return networks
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
        guard isText, length ?? .max >= AddressMark.maximumLength else {
            throw ProviderError(
                "phpIPAM's custom field \(name) is a \(type), which cannot hold pipam's mark",
                remedy: "make it varchar of \(AddressMark.maximumLength) or longer")
        }
        return name
    }

    /// Every address.
    func everything(
        _ networks: PHPIPAMNetworks
    ) async throws(ProviderError) -> [PHPIPAMRow] {
        let answer = try await client.send(.get, "addresses/all/")
        if answer.isSuccess {
            return rows(try answer.list(), networks)
        }
        // Version 1.3 has no such list, and later ones fail at it where there is no address.
        var rows: [PHPIPAMRow] = []
        for subnet in networks.subnets.keys.sorted() {
            let answer = try await client.send(.get, "subnets/\(subnet)/addresses/")
            rows += self.rows(try answer.list(), networks)
        }
        return rows
    }

    /// The addresses with a cluster's mark, and all rows of the wanted addresses.
    func part(
        _ networks: PHPIPAMNetworks, cluster: ClusterID, wanted: Set<IPAddress>
    ) async throws(ProviderError) -> [PHPIPAMRow] {
        let field = networks.markField ?? PHPIPAMField.owner.rawValue
        let answer = try await client.send(
            .get,
            "addresses/?filter_by=\(field)&filter_value=\(cluster)&filter_match=partial")
        guard answer.isSuccess || answer.status == 404 else {
            return try await everything(networks)
        }
        let ours = rows(try answer.list(), networks).filter { $0.mark != nil }
        var others: [PHPIPAMRow] = []
        for address in wanted.subtracting(ours.map(\.address)).sorted() {
            let answer = try await client.send(.get, "addresses/search/\(address)/")
            others += rows(try answer.list(), networks).filter { $0.address == address }
        }
        return ours + others
    }

    /// One address as it stands now; `nil` if it is gone.
    func row(
        _ id: Int, _ networks: PHPIPAMNetworks
    ) async throws(ProviderError) -> PHPIPAMRow? {
        try await client.send(.get, "addresses/\(id)/").object().flatMap {
            PHPIPAMRow($0, markField: networks.markField)
        }
    }

    private func rows(_ values: [JSONValue], _ networks: PHPIPAMNetworks) -> [PHPIPAMRow] {
        values.compactMap { PHPIPAMRow($0, markField: networks.markField) }
    }
}
