import ForeignInventory
import HTTPClient
package import Inventory
package import Planning

/// Claims addresses at NetBox, and reads which ones others have there.
package struct NetBoxAddresses: AddressServer {
    /// The provider's name in settings and messages.
    package var name: String { NetBoxProvider.name }

    /// What the description of a claim's address begins with.
    static let claimedFor = "claimed for "

    private let client: NetBoxClient
    private let inspector: NetBoxInspector
    private var cluster: ClusterID { inspector.settings.cluster }
    private var defaults: NetBoxDefaults { inspector.settings.defaults }

    /// Sets up the HTTP client without connecting. Throws if the URL or TLS trust is unusable.
    package init(_ settings: NetBoxSettings) throws(ProviderError) {
        client = try NetBoxClient(settings)
        inspector = NetBoxInspector(client: client, settings: settings)
    }

    // MARK: Others' addresses

    /// Lists what cannot be claimed: addresses without our mark, ranges that are reserved or marked
    /// as populated, and ranges and prefixes that are marked as utilized.
    package func held(
        in place: ClaimPool
    ) async throws(ProviderError) -> [ClosedRange<IPAddress>] {
        let vrf = try await table(of: place)
        let addresses = try await client.rows(.address, where: "parent", in: [place.subnet])
        let others = addresses.filter { row in
            row.vrf == vrf && !(row.mark?.belongs(to: cluster) ?? false)
        }.compactMap(\.host).filter(place.subnet.contains)
        return try await others.map { $0...$0 } + ranges(in: place, vrf: vrf).map(\.addresses)
            + utilizedPrefixes(in: place, vrf: vrf)
    }

    /// Whether NetBox can be left to pick a free address. It skips only ranges marked as populated,
    /// so any other blocked range or prefix rules that out.
    package func choosesFreeAddress(in place: ClaimPool) async throws(ProviderError) -> Bool {
        let vrf = try await table(of: place)
        guard try await ranges(in: place, vrf: vrf).allSatisfy(\.isPopulated) else { return false }
        return try await utilizedPrefixes(in: place, vrf: vrf).isEmpty
    }

    /// The ranges to keep away from.
    private func ranges(
        in place: ClaimPool, vrf: Int?
    ) async throws(ProviderError) -> [(addresses: ClosedRange<IPAddress>, isPopulated: Bool)] {
        // A filter by network would leave out those that only begin or end in it.
        try await client.list(
            .addressRange,
            fields: "id,start_address,end_address,status,vrf,mark_populated,mark_utilized"
        ).compactMap { range in
            Self.reserved(range, vrf: vrf, in: place.subnet).map {
                ($0, range["mark_populated"]?.flag ?? false)
            }
        }
    }

    /// A prefix around the network counts only if the network has none of its own: otherwise the
    /// mark says that the larger one was divided up.
    private func utilizedPrefixes(
        in place: ClaimPool, vrf: Int?
    ) async throws(ProviderError) -> [ClosedRange<IPAddress>] {
        let marked = try await prefixes(where: ("mark_utilized", "true"), vrf: vrf)
        let inside = marked.filter { place.subnet.contains($0) }.map(\.addresses)
        guard marked.contains(where: { $0.contains(place.subnet) }),
            try await prefixes(where: ("prefix", "\(place.subnet)"), vrf: vrf).isEmpty
        else { return inside }
        return [place.subnet.addresses]
    }

    private func prefixes(
        where filter: (name: String, value: String), vrf: Int?
    ) async throws(ProviderError) -> [CIDR] {
        try await client.list(.prefix, fields: "id,prefix,vrf", where: [filter])
            .filter { $0["vrf"]?["id"]?.integer == vrf }
            .compactMap { $0["prefix"]?.text.flatMap { CIDR($0) } }
    }

    private static func reserved(
        _ range: JSONValue, vrf: Int?, in network: CIDR
    ) -> ClosedRange<IPAddress>? {
        let isMarked = ["mark_populated", "mark_utilized"].contains { range[$0]?.flag ?? false }
        let isReserved = isMarked || range["status"]?["value"]?.text == "reserved"
        guard isReserved, range["vrf"]?["id"]?.integer == vrf,
            let first = range["start_address"]?.text.flatMap({ InterfaceAddress($0)?.address }),
            let last = range["end_address"]?.text.flatMap({ InterfaceAddress($0)?.address }),
            first <= last, network.addresses.overlaps(first...last)
        else { return nil }
        return first...last
    }

    /// The VRF of a routing domain; `nil` for the global table.
    private func table(of place: ClaimPool) async throws(ProviderError) -> Int? {
        guard place.routingDomain != .global else { return nil }
        let name = place.routingDomain.name
        var context = NetBoxContext()
        for value in try await client.list(.vrf, fields: "id,name") { context.add(vrf: value) }
        let found = context.vrfs(of: place.routingDomain)
        guard found.count <= 1 else {
            throw ProviderError(
                "NetBox has \(found.count) VRFs named \(name)",
                remedy: "rename all but one there, or claim the address in another routing domain")
        }
        guard let vrf = found.first else {
            throw ProviderError(
                "NetBox has no VRF named \(name)",
                remedy: "create it there, or claim the address in another routing domain")
        }
        return vrf
    }

    // MARK: Claiming

    /// Allocates `address`, or else one that NetBox picks under its lock. `nil` if none is free.
    package func allocate(
        _ address: IPAddress?, in place: ClaimPool, as label: AddressLabel
    ) async throws(ProviderError) -> AllocatedAddress? {
        let vrf = try await table(of: place)
        let prefix = try await prefix(of: place, vrf: vrf)
        var body = fields(for: label)
        guard let address else {
            let path = "\(NetBoxModel.prefix.path)\(prefix)/available-ips/"
            let response = try await create(path, body)
            // All addresses are taken.
            if response.status == 409 { return nil }
            return try made(by: response, to: "POST \(path)")
        }
        body["address"] = .string("\(address)/\(place.subnet.prefixLength)")
        if let vrf { body["vrf"] = .integer(vrf) }
        let path = NetBoxModel.address.path
        let response = try await create(path, body)
        if response.status == 400, try await !rows(with: address, vrf: vrf).isEmpty { return nil }
        let made = try made(by: response, to: "POST \(path)")
        // If NetBox allows duplicates, two may have made the address at once: both give it up.
        guard try await rows(with: address, vrf: vrf).count == 1 else {
            try await remove(label.number)
            return nil
        }
        return made
    }

    private func fields(for label: AddressLabel) -> [String: JSONValue] {
        let mark = GuestMark(claim: label.number, of: cluster)
        let fields: [String: JSONValue] = [
            "status": .string("active"),
            "description": .string("\(Self.claimedFor)\(label.holder)"),
            "custom_fields": .object([GuestMark.field: .string(mark.text)]),
        ]
        return fields.merging(defaults.body(for: .address)) { own, _ in own }
    }

    /// Creates an address. If refused, tries again with the custom fields that NetBox requires.
    private func create(
        _ path: String, _ body: [String: JSONValue]
    ) async throws(ProviderError) -> HTTPResponse {
        let response = try await client.send(.post, path, body: .object(body))
        guard response.status == 400, case .object(let own)? = body["custom_fields"] else {
            return response
        }
        let details = try await NetBoxReader(client: client).newFields(defaults)
        guard let fields = details.newFields[.address] else { return response }
        var body = body
        body["custom_fields"] = .object(fields.merging(own) { _, own in own })
        return try await client.send(.post, path, body: .object(body))
    }

    private func rows(
        with address: IPAddress, vrf: Int?
    ) async throws(ProviderError) -> [NetBoxRow] {
        try await client.rows(.address, where: "address", in: [address])
            .filter { $0.host == address && $0.vrf == vrf }
    }

    private func made(
        by response: HTTPResponse, to call: String
    ) throws(ProviderError) -> AllocatedAddress {
        guard response.isSuccess else {
            throw ProviderError(
                response, to: call, needing: NetBoxModel.address.permission(to: "add"))
        }
        let object = try NetBoxClient.document(response.body, call: call)
        guard let made = NetBoxRow.address(object).flatMap(Self.allocated) else {
            throw ProviderError(malformed: call, at: "address")
        }
        return made
    }

    private static func allocated(_ row: NetBoxRow) -> AllocatedAddress? {
        row.host.map { AllocatedAddress(object: "\(row.id)", address: $0) }
    }

    private func prefix(
        of place: ClaimPool, vrf: Int?
    ) async throws(ProviderError) -> Int {
        let found = try await client.list(
            .prefix, fields: "id,prefix,vrf", where: [("prefix", "\(place.subnet)")]
        ).first { row in
            row["prefix"]?.text == "\(place.subnet)" && row["vrf"]?["id"]?.integer == vrf
        }
        guard let id = found?["id"]?.integer else {
            let table = vrf == nil ? "" : " in the VRF \(place.routingDomain)"
            throw ProviderError(
                "NetBox has no prefix \(place.subnet)\(table)",
                remedy: "create it there, or take the network out of ipam.netbox.claim_networks")
        }
        return id
    }

    // MARK: Claimed addresses

    /// Finds a claim's address by the claim number in its mark, even after an interrupted claim.
    package func find(_ number: UInt64) async throws(ProviderError) -> AllocatedAddress? {
        try await rows(made: number).first.flatMap(Self.allocated)
    }

    /// Deletes a claim's address, or only unmarks it if somebody assigned it or added data to it.
    @discardableResult
    package func remove(_ number: UInt64) async throws(ProviderError) -> String? {
        let rows = try await rows(made: number)
        let reasons = try await reasons(toKeep: rows)
        for row in rows {
            let isUsed = reasons[row.id] != nil
            let path = "\(NetBoxModel.address.path)\(row.id)/"
            let unmarked = JSONValue.object([
                "custom_fields": .object([GuestMark.field: .null])
            ])
            let response = try await client.send(
                isUsed ? .patch : .delete, path, body: isUsed ? unmarked : nil,
                headers: client.precondition(row))
            guard response.isSuccess || response.status == 404 else {
                throw ProviderError(
                    response, to: "\(isUsed ? "PATCH" : "DELETE") \(path)",
                    needing: NetBoxModel.address.permission(to: isUsed ? "change" : "delete"))
            }
        }
        return reasons.values.min()
    }

    /// What somebody added to a claim's address.
    package func reasonToKeep(_ number: UInt64) async throws(ProviderError) -> String? {
        try await reasons(toKeep: try await rows(made: number)).values.min()
    }

    /// By id.
    private func reasons(toKeep rows: [NetBoxRow]) async throws(ProviderError) -> [Int: String] {
        let inspection = try await inspector.inspect(
            Set(rows.map { NetBoxObject(.address, $0.id) }))
        return rows.reduce(into: [:]) { reasons, row in
            reasons[row.id] =
                row.fields[.interface] == ""
                ? inspection.additions[NetBoxObject(.address, row.id)]
                : "somebody assigned it to an interface"
        }
    }

    private func rows(made number: UInt64) async throws(ProviderError) -> [NetBoxRow] {
        let mark = GuestMark(claim: number, of: cluster)
        return try await client.rows(.address, where: "cf_\(GuestMark.field)", in: [mark.text])
            .filter { $0.mark == mark }
    }
}

extension NetBoxClient {
    /// Has the server refuse if the object changed since it was read; empty if it cannot.
    fileprivate func precondition(_ row: NetBoxRow) -> [HTTPRequest.Header] {
        guard version?.matchesVersions ?? false,
            let tag = row.lastUpdated.flatMap({ NetBoxETag(lastUpdated: $0) })
        else { return [] }
        return [("If-Match", tag.text)]
    }
}
