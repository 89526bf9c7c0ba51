import ForeignInventory
import HTTPClient
package import Inventory
package import Planning

/// Claims addresses at phpIPAM, and reads which ones others have there.
package struct PHPIPAMAddresses: AddressServer {
    /// The provider's name in settings and messages.
    package var name: String { PHPIPAMProvider.name }

    private let reader: PHPIPAMReader
    private let settings: PHPIPAMSettings
    private var client: PHPIPAMClient { reader.client }

    /// Sets up the HTTP client without connecting. Throws if the URL or TLS trust is unusable.
    package init(_ settings: PHPIPAMSettings) throws(ProviderError) {
        self.settings = settings
        reader = PHPIPAMReader(client: try PHPIPAMClient(settings))
    }

    /// Lists what cannot be claimed: all addresses but our own, reserved ones and gateways
    /// included, the subnets that are marked as full, and nested ones.
    package func held(
        in place: ClaimPool
    ) async throws(ProviderError) -> [ClosedRange<IPAddress>] {
        let networks = try await networks(for: place)
        let rows = try await reader.everything(networks, in: [place.subnet])
        let vrf = networks.vrf(of: place.routingDomain)
        let around = try? subnet(around: place, networks)
        let full = networks.subnets.values.filter { subnet in
            subnet.isFull && subnet.vrf == vrf
                && (subnet.id == around?.id || place.subnet.contains(subnet.network))
        }
        return (full + nested(in: place, networks).filter { !full.contains($0) })
            .map(\.network.addresses)
            + rows.filter { row in
                place.subnet.contains(row.address) && !row.isOurs(settings)
                    && networks.subnets[row.subnet].map { $0.vrf == vrf } ?? true
            }.map { $0.address...$0.address }
    }

    /// phpIPAM has no `first_free` in a subnet that has other subnets in it.
    package func choosesFreeAddress(in place: ClaimPool) async throws(ProviderError) -> Bool {
        try await nestedSubnets(in: place).isEmpty
    }

    /// The subnets inside a network of `claim_networks`.
    package func nestedSubnets(in place: ClaimPool) async throws(ProviderError) -> [CIDR] {
        nested(in: place, try await networks(for: place)).map(\.network)
    }

    /// Allocates `address`, or else phpIPAM's `first_free` in one step. `nil` if none is free.
    package func allocate(
        _ address: IPAddress?, in place: ClaimPool, as label: AddressLabel
    ) async throws(ProviderError) -> AllocatedAddress? {
        let networks = try await networks(for: place)
        let subnet = try subnet(of: place, networks)
        let mark = GuestMark(claim: label.number, of: settings.cluster)
        var body: [String: JSONValue] = [
            "description": .string(
                String("\(PHPIPAMRow.claimedFor)\(label.holder)".prefix(Self.longestText))),
            networks.markField ?? PHPIPAMField.owner.rawValue: .string("pipam/\(mark.text)#"),
        ]
        let answer: PHPIPAMAnswer
        if let address {
            body["ip"] = .string("\(address)")
            // A claim may be older than the nested subnet that it lies in.
            let inner = nested(in: place, networks).filter { $0.mayHold(address) }
                .max { $0.network.prefixLength < $1.network.prefixLength }
            body["subnetId"] = .integer(inner?.id ?? subnet)
            answer = try await client.send(.post, "addresses/", body: body)
            if answer.status == 409 { return nil }
        } else {
            answer = try await client.send(.post, "addresses/first_free/\(subnet)/", body: body)
            // The subnet exists, so it is full, or only has other subnets in it.
            if answer.isNothing {
                try checkParent(subnet, networks)
                return nil
            }
        }
        guard answer.isSuccess else { throw ProviderError(refusal: answer) }
        guard let id = answer.id, let made = address ?? answer.data?.text.flatMap({ IPAddress($0) })
        else {
            throw ProviderError(
                "\(answer.call): phpIPAM does not say what it made",
                remedy: "check that ipam.phpipam.url points to phpIPAM")
        }
        return AllocatedAddress(object: "\(id)", address: made)
    }

    /// Finds a claim's address by the claim number in its mark, even after an interrupted claim.
    package func find(_ number: UInt64) async throws(ProviderError) -> AllocatedAddress? {
        try await rows(made: number).rows.first.map {
            AllocatedAddress(object: "\($0.id)", address: $0.address)
        }
    }

    /// What somebody added to a claim's address.
    package func reasonToKeep(_ number: UInt64) async throws(ProviderError) -> String? {
        try await rows(made: number).rows.compactMap(\.addition).first
    }

    /// Deletes a claim's address, or only unmarks it if somebody added data to it.
    @discardableResult
    package func remove(_ number: UInt64) async throws(ProviderError) -> String? {
        let (networks, rows) = try await rows(made: number)
        for row in rows {
            let body: [String: JSONValue] = [
                networks.markField ?? PHPIPAMField.owner.rawValue: .string(""),
                // phpIPAM would reset the tag otherwise.
                PHPIPAMField.tag.rawValue: .string(row.fields[.tag] ?? ""),
            ]
            let answer = try await client.send(
                row.addition == nil ? .delete : .patch, "addresses/\(row.id)/",
                body: row.addition == nil ? nil : body)
            guard answer.isSuccess || answer.isNothing else { throw ProviderError(refusal: answer) }
        }
        return rows.compactMap(\.addition).first
    }

    /// The subnets that a claim for their prefix would get, with their sections.
    package func subnets() async throws(ProviderError) -> [ServerSubnet] {
        let networks = try await reader.networks(needsVRFs: true)
        return networks.subnets.values.compactMap { found in
            let vrf = networks.vrfs.first { $0.value == found.vrf }?.key
            let domain = vrf.flatMap { RoutingDomain(spelled: $0) } ?? .global
            let pool = ClaimPool(found.network, in: domain)
            guard let section = networks.sections[found.section],
                (try? subnet(around: pool, networks))?.id == found.id
            else { return nil }
            return ServerSubnet(pool, group: section, summary: found.summary)
        }
    }

    // MARK: Reading

    /// What `description` holds, in characters.
    private static let longestText = 64

    private func networks(
        for place: ClaimPool
    ) async throws(ProviderError) -> PHPIPAMNetworks {
        try await reader.networks(needsVRFs: place.routingDomain != .global)
    }

    /// Other networks may be divided into subnets altogether, since no claim is written there.
    private func nested(in place: ClaimPool, _ networks: PHPIPAMNetworks) -> [PHPIPAMSubnet] {
        guard settings.claimNetworks.contains(where: { $0.contains(place.subnet) }),
            let own = try? subnet(around: place, networks), own.network == place.subnet
        else { return [] }
        return networks.subnets(inside: own)
    }

    private func subnet(
        around place: ClaimPool, _ networks: PHPIPAMNetworks
    ) throws(PHPIPAMNetworks.Obstacle) -> PHPIPAMSubnet {
        try networks.subnet(
            around: ScopedAddress(place.subnet.network, in: place.routingDomain),
            in: settings.sections, longest: place.subnet.prefixLength)
    }

    private func subnet(
        of place: ClaimPool, _ networks: PHPIPAMNetworks
    ) throws(ProviderError) -> Int {
        let reason: String
        do throws(PHPIPAMNetworks.Obstacle) {
            let subnet = try subnet(around: place, networks)
            if subnet.network == place.subnet { return subnet.id }
            reason = "phpIPAM has no subnet \(place.subnet)"
        } catch {
            reason = "\(place.subnet): \(error.reason)"
        }
        throw ProviderError(
            reason,
            remedy: "create it there, or take the network out of ipam.phpipam.claim_networks")
    }

    /// phpIPAM gives out no address of a subnet that has other subnets in it.
    private func checkParent(_ subnet: Int, _ networks: PHPIPAMNetworks) throws(ProviderError) {
        let parts = networks.subnets.values.filter { $0.parent == subnet }.map(\.network).sorted()
        guard let network = networks.subnets[subnet]?.network, let first = parts.first else {
            return
        }
        throw ProviderError(
            "phpIPAM gives out no address of \(network), since it contains other subnets",
            remedy: "name those, such as \(first), as ipam.phpipam.claim_networks")
    }

    private func rows(
        made number: UInt64
    ) async throws(ProviderError) -> (networks: PHPIPAMNetworks, rows: [PHPIPAMRow]) {
        let networks = try await reader.networks(needsVRFs: false)
        let mark = GuestMark(claim: number, of: settings.cluster)
        let isClaims = { (row: PHPIPAMRow) in row.mark?.guest == mark }
        if let marked = try await reader.marked(by: settings.cluster, networks) {
            return (networks, marked.filter(isClaims))
        }
        let prefixes = settings.claimNetworks.isEmpty ? nil : settings.claimNetworks
        return (networks, try await reader.everything(networks, in: prefixes).filter(isClaims))
    }
}
