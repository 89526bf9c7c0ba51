import ForeignInventory
import HTTPClient
package import Inventory
import JSON
package import Planning

/// Claims addresses at phpIPAM, and reads which ones others have there.
package struct PHPIPAMAddresses: AddressServer {
    /// The provider's name in settings and messages.
    package var name: String { PHPIPAMSettings.name }

    private let reader: PHPIPAMReader
    private let settings: PHPIPAMSettings
    private let lookUp: ClaimedAddresses.Lookup
    private var client: PHPIPAMClient { reader.client }

    /// Sets up the HTTP client without connecting. Throws if the URL or TLS trust is unusable.
    package init(
        _ settings: PHPIPAMSettings,
        claims: @escaping ClaimedAddresses.Lookup = { _ in ClaimedAddresses() }
    ) throws(ProviderError) {
        lookUp = claims
        self.settings = settings
        reader = PHPIPAMReader(client: try PHPIPAMClient(settings))
    }

    /// Lists what cannot be claimed: all addresses but our own, reserved ones and gateways
    /// included, the subnets that are marked as full, and nested ones.
    package func held(
        in place: ClaimPool
    ) async throws(ProviderError) -> [ClosedRange<IPAddress>] {
        let networks = try await networks(for: place)
        let vrf = networks.vrf(of: place.routingDomain)
        var listing = try await reader.everything(
            networks, in: [place.subnet], needing: settings.sections)
        if let gap = listing.gaps.first(where: { $0.subnet.map { $0.vrf == vrf } ?? false }) {
            let prefix = place.subnet
            guard prefix.network.bitWidth - prefix.prefixLength <= Self.searchableBits else {
                throw gap.error
            }
            let space = AddressSpace(ScopedAddress(prefix.network))
            try await reader.fill(&listing, with: prefix.numbers.map(space.address), networks)
        }
        return await holdings(in: [place], listing, networks).values.joined().map(\.addresses)
    }

    /// The same for several networks, with each row's host name and description. Subnets that
    /// phpIPAM cannot list are left out, since a search would take a request for each address.
    package func holdings(
        in pools: [ClaimPool]
    ) async throws(ProviderError) -> [ClaimPool: [Holding]] {
        let networks = try await reader.networks(
            needsVRFs: pools.contains { $0.routingDomain != .global })
        let listing = try await reader.everything(
            networks, in: pools.map(\.subnet), needing: settings.sections)
        return await holdings(in: pools, listing, networks)
    }

    /// Whether phpIPAM can pick a free address. Its `first_free` fails if the subnet has nested
    /// ones.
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
        var body: [String: JSONValue] = [
            PHPIPAMDescription.field: .string(PHPIPAMDescription.text(for: label.holder)),
            networks.markField ?? PHPIPAMField.owner.rawValue: .string(mark(for: label).text),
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

    private func mark(for label: AddressLabel) -> AddressMark {
        AddressMark(
            claim: GuestMark(claim: label.number, of: settings.cluster),
            written: PHPIPAMDescription.written(for: label))
    }

    /// The rows at a claim's address that have no mark, and room for one.
    package func unmarkedRows(at claim: ClaimedAddress) async throws(ProviderError) -> [UnmarkedRow]
    {
        guard let address = claim.address else { return [] }
        let networks = try await networks(for: claim.pool)
        let vrf = networks.vrf(of: claim.pool.routingDomain)
        return try await reader.rows(of: [address], networks)
            .filter { $0.hasRoomForMark(networks) && $0.mayLie(in: vrf, networks) }.map { row in
                let name = row.fields[.hostname] ?? ""
                let isNamed = !name.isEmpty && !claim.names.mayGive(name, to: address)
                return UnmarkedRow(
                    AllocatedAddress(object: "\(row.id)", address: address),
                    for: PHPIPAMDescription.holder(in: row.description),
                    namesDevice: isNamed || row.fields[.mac] != "" || row.isForOther,
                    texts: [row.description, name, row.fields[.mac] ?? ""])
            }
    }

    /// Writes an allocation's mark to a row that has none.
    package func takeBack(
        _ left: UnmarkedRow, in place: ClaimPool, as label: AddressLabel
    ) async throws(ProviderError) -> Bool {
        let networks = try await reader.networks(needsVRFs: false)
        guard let id = Int(left.place.object), let row = try await reader.row(id, networks),
            row.hasRoomForMark(networks), row.address == left.place.address,
            let answer = try await client.change(
                row, row.marking(mark(for: label), networks), networks)
        else { return false }
        guard answer.isSuccess else { throw ProviderError(ProviderError(refusal: answer).reason) }
        return true
    }

    /// Finds a claim's address by the claim number in its mark, even after an interrupted claim.
    package func find(_ number: UInt64) async throws(ProviderError) -> AllocatedAddress? {
        try await rows(made: number, await lookUp([number])).rows.first.map {
            AllocatedAddress(object: "\($0.id)", address: $0.address)
        }
    }

    /// The rows at each claim's address, and those in its subnet that have its mark.
    package func rows(
        of claims: [ClaimedAddress]
    ) async throws(ProviderError) -> [UInt64: [ClaimRow]] {
        let known = ClaimedAddresses(claims)
        let networks = try await reader.networks(
            needsVRFs: claims.contains { $0.pool.routingDomain != .global })
        var listing = try await reader.everything(
            networks, in: Array(Set(claims.map(\.pool.subnet))), needing: settings.sections)
        try await reader.fill(&listing, with: known.addresses, networks)
        let byAddress = Dictionary(grouping: listing.rows, by: \.address)
        var found: [UInt64: [ClaimRow]] = [:]
        for claim in claims {
            guard let address = claim.address, let vrf = networks.vrf(of: claim.pool.routingDomain)
            else { continue }
            found[claim.number] = (byAddress[address] ?? []).filter { $0.mayLie(in: vrf, networks) }
                .map { row in
                    row.isOurs(settings, known) || row.wasLeftByGuest
                        ? .ours : .others(label: row.describedLabel)
                }
        }
        for row in listing.rows where row.isRenumbered(known) {
            guard let number = row.guestMark(settings)?.claim else { continue }
            let custom = row.isMarkInOwner ? nil : networks.markField
            found[number]?.append(
                .renumbered(to: row.address, markField: custom ?? PHPIPAMField.owner.rawValue))
        }
        return found
    }

    /// The rows with a claim's mark that somebody edited.
    package func kept(_ number: UInt64) async throws(ProviderError) -> [KeptAddress] {
        let claims = await lookUp([number])
        return try await rows(made: number, claims).rows.compactMap { $0.kept(claims) }
    }

    /// Deletes a claim's address, or only unmarks it if somebody edited it.
    @discardableResult
    package func remove(_ number: UInt64) async throws(ProviderError) -> [KeptAddress] {
        let claims = await lookUp([number])
        let (networks, rows) = try await rows(made: number, claims)
        for row in rows {
            var body = row.kept(claims) == nil ? nil : row.unmarking(networks)
            // phpIPAM would reset the tag otherwise.
            body?[PHPIPAMField.tag.rawValue] = .string(row.fields[.tag] ?? "")
            let answer = try await client.send(
                body == nil ? .delete : .patch, "addresses/\(row.id)/", body: body)
            if answer.isSuccess { continue }
            // Before 1.5, a refusal has the same status as a row that is gone.
            if answer.isNothing, try await reader.row(row.id, networks) == nil { continue }
            // The remedies for the app do not help with one row.
            throw ProviderError(ProviderError(refusal: answer).reason)
        }
        return rows.compactMap { $0.kept(claims) }
    }

    /// Adds the digest of each host name that phpIPAM has looked up to the mark of its row.
    package func recordResolvedNames(of claims: [ClaimedAddress]) async throws(ProviderError) {
        let named = claims.filter {
            !$0.names.former.union($0.names.current.values.joined()).isEmpty
        }
        guard !named.isEmpty else { return }
        let known = ClaimedAddresses(named)
        let networks = try await reader.networks(needsVRFs: false)
        for row in try await markedRows(in: Array(Set(named.map(\.pool.subnet))), networks) {
            let written = row.written(known, nil)
            guard row.isOurs(settings, known), let mark = row.mark, written != mark.written else {
                continue
            }
            let body = row.marking(AddressMark(claim: mark.guest, written: written), networks)
            // A row that was changed meanwhile, or is refused, has its turn again.
            _ = try await client.change(row, body, networks)
        }
    }

    /// Lists the subnets that addresses could be claimed from, with their sections.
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

    /// A network with up to so many bits for hosts can be searched address by address.
    private static let searchableBits = 8

    /// What others hold in each network and its VRF, whatever the section.
    private func holdings(
        in pools: [ClaimPool], _ listing: PHPIPAMListing, _ networks: PHPIPAMNetworks
    ) async -> [ClaimPool: [Holding]] {
        let claims = await lookUp(listing.rows.compactMap { $0.mark?.guest.claim })
        let others = PrefixIndex(listing.rows.filter { !$0.isOurs(settings, claims) }) {
            ScopedAddress($0.address)
        }
        return pools.reduce(into: [:]) { held, place in
            let vrf = networks.vrf(of: place.routingDomain)
            let around = try? subnet(around: place, networks)
            let full = networks.subnets.values.filter { subnet in
                subnet.isFull && subnet.vrf == vrf
                    && (subnet.id == around?.id || place.subnet.contains(subnet.network))
            }
            let subnets = full + nested(in: place, networks).filter { !full.contains($0) }
            let rows = others.overlapping(place.subnet, in: .global)
            held[place] =
                subnets.map {
                    Holding($0.network.addresses, by: ["subnet \($0.network)", $0.summary])
                }
                + rows.filter { $0.mayLie(in: vrf, networks) }.map(\.holding)
        }
    }

    private func networks(
        for place: ClaimPool
    ) async throws(ProviderError) -> PHPIPAMNetworks {
        try await reader.networks(needsVRFs: place.routingDomain != .global)
    }

    /// The subnets nested in the pool's subnet. Empty outside `claim_networks`: no claim is written
    /// there, so such a network may be divided into subnets altogether.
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

    /// Throws if the subnet has child subnets, since phpIPAM then allocates no address in it.
    private func checkParent(_ subnet: Int, _ networks: PHPIPAMNetworks) throws(ProviderError) {
        let parts = networks.subnets.values.filter { $0.parent == subnet }.map(\.network).sorted()
        guard let network = networks.subnets[subnet]?.network, let first = parts.first else {
            return
        }
        throw ProviderError(
            "phpIPAM gives out no address of \(network), since it contains other subnets",
            remedy: "name those, such as \(first), as ipam.phpipam.claim_networks")
    }

    /// The rows with our mark, or all in these networks if the server cannot search for marks.
    private func markedRows(
        in prefixes: [CIDR], _ networks: PHPIPAMNetworks
    ) async throws(ProviderError) -> [PHPIPAMRow] {
        if let marked = try await reader.marked(by: settings, networks) { return marked }
        return try await reader.everything(
            networks, in: prefixes.isEmpty ? nil : prefixes, needing: settings.sections
        ).rows
    }

    /// Fetches the addresses that have our mark for this claim number, along with the subnets.
    private func rows(
        made number: UInt64, _ claims: ClaimedAddresses
    ) async throws(ProviderError) -> (networks: PHPIPAMNetworks, rows: [PHPIPAMRow]) {
        let networks = try await reader.networks(needsVRFs: false)
        var rows = try await markedRows(
            in: claims[number].map { [$0.pool.subnet] } ?? settings.claimNetworks, networks)
        // The lists lack a mark in a gap, in `owner`, or from before a restore.
        if let address = claims[number]?.address {
            rows.removeAll { $0.address == address }
            rows += try await reader.rows(of: [address], networks)
        }
        return (networks, rows.filter { $0.guestMark(settings)?.claim == number })
    }
}

extension PHPIPAMRow {
    /// The address and why it must not be deleted, if somebody edited the row; otherwise `nil`.
    fileprivate func kept(_ claims: ClaimedAddresses) -> KeptAddress? {
        addition(claims).map { KeptAddress(address, since: $0) }
    }

    /// Whether the row may be in this VRF. A row in a folder has no VRF of its own, so it matches
    /// any.
    fileprivate func mayLie(in vrf: Int?, _ networks: PHPIPAMNetworks) -> Bool {
        networks.subnets[subnet].map { $0.vrf == vrf } ?? true
    }

    /// Whether the row looks as pipam leaves that of a former guest: unmarked and tagged Offline.
    fileprivate var wasLeftByGuest: Bool { isLeftOver && fields[.tag] == PHPIPAMComparison.offline }

    fileprivate var holding: Holding {
        Holding(address...address, by: [fields[.hostname], description, fields[.owner]])
    }

    fileprivate var describedLabel: String {
        description.isEmpty ? label : "\(label) (\(description))"
    }
}
