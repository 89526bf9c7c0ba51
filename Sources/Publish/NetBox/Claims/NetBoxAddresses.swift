import ForeignInventory
import HTTPClient
package import Inventory
import JSON
package import Planning

/// Claims addresses at NetBox, and reads which ones others have there.
package struct NetBoxAddresses: AddressServer {
    /// The provider's name in settings and messages.
    package var name: String { NetBoxSettings.name }

    let client: NetBoxClient
    private let settings: NetBoxSettings
    let lookUp: ClaimedAddresses.Lookup
    private var cluster: ClusterID { settings.cluster }
    private var defaults: NetBoxDefaults { settings.defaults }

    /// Sets up the HTTP client without connecting. Throws if the URL or TLS trust is unusable.
    package init(
        _ settings: NetBoxSettings,
        claims: @escaping ClaimedAddresses.Lookup = { _ in ClaimedAddresses() }
    ) throws(ProviderError) {
        self.settings = settings
        lookUp = claims
        client = try NetBoxClient(settings)
    }

    func isOurs(_ row: NetBoxRow, _ claims: ClaimedAddresses) -> Bool {
        settings.assumingOurs(row).mark?.belongs(to: cluster) == true && !row.isRenumbered(claims)
    }

    /// Fetches NetBox's VRFs into an otherwise empty context.
    func tables() async throws(ProviderError) -> NetBoxContext {
        var context = NetBoxContext()
        for value in try await client.list(.vrf, fields: "id,name") { context.add(vrf: value) }
        return context
    }

    /// The VRF of a routing domain; `nil` for the global table.
    func table(of place: ClaimPool) async throws(ProviderError) -> Int? {
        guard place.routingDomain != .global else { return nil }
        let name = place.routingDomain.name
        let found = try await tables().vrfs(of: place.routingDomain)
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
        var body = fields(for: label, in: place, vrf: vrf)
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

    /// The custom fields with an allocation's mark.
    private func mark(for label: AddressLabel, in pool: ClaimPool, vrf: Int?) -> JSONValue {
        let mark = GuestMark(claim: label.number, of: cluster)
        let place = NetBoxClaimPlace(in: pool, vrfs: vrf.map { [$0] } ?? [], defaults: defaults)
        let written = NetBoxDescription.written(for: label).merging(place.written) { $1 }
        return .object([
            GuestMark.field: .string(mark.text),
            GuestMark.writtenField: .object(written.mapValues(JSONValue.string)),
        ])
    }

    private func fields(
        for label: AddressLabel, in pool: ClaimPool, vrf: Int?
    ) -> [String: JSONValue] {
        let fields: [String: JSONValue] = [
            "status": .string("active"),
            NetBoxDescription.field: .string(NetBoxDescription.text(for: label.holder)),
            "custom_fields": mark(for: label, in: pool, vrf: vrf),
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

    /// Parses the address that a POST created. Throws if the request failed.
    private func made(
        by response: HTTPResponse, to call: String
    ) throws(ProviderError) -> AllocatedAddress {
        guard response.isSuccess else {
            throw ProviderError(
                response, to: call, needing: NetBoxModel.address.permission(to: "add"),
                token: client.token)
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

    /// The id of the pool's prefix at NetBox. Throws if there is none.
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
        try await rows(made: [number]).first.flatMap(Self.allocated)
    }

    /// The rows at each claim's address, and those that have its mark.
    package func rows(
        of claims: [ClaimedAddress]
    ) async throws(ProviderError) -> [UInt64: [ClaimRow]] {
        let known = ClaimedAddresses(claims)
        let tables = try await tables()
        let listed = try await client.list(
            .address, fields: "\(NetBoxRow.addressFields),\(NetBoxDescription.field)",
            where: known.addresses.sorted().map { ("address", "\($0)") }
        ) { claimRow($0, known) }
        let byKey = Dictionary(grouping: listed, by: \.key)
        var found: [UInt64: [ClaimRow]] = [:]
        for claim in claims {
            guard let address = claim.address,
                let key = tables.key(of: ScopedAddress(address, in: claim.pool.routingDomain))
            else { continue }
            found[claim.number] = (byKey[key] ?? []).map(\.row)
        }
        for row in try await rows(made: claims.map(\.number)) where row.isRenumbered(known) {
            guard let number = row.mark?.claim, let host = row.host else { continue }
            found[number]?.append(.renumbered(to: host, markField: GuestMark.field))
        }
        return found
    }

    /// Parses a NetBox address, and classifies it as ours or somebody else's.
    private func claimRow(
        _ value: JSONValue, _ claims: ClaimedAddresses
    ) -> (key: NetBoxAddressKey, row: ClaimRow)? {
        guard let row = NetBoxRow.address(value), let host = row.host else { return nil }
        let key = NetBoxAddressKey(vrf: row.vrf, address: host)
        let wasLeftByGuest = row.releasedMark?.belongs(to: cluster) == true
        if isOurs(row, claims) || wasLeftByGuest && !row.isRenumbered(claims) {
            return (key, .ours)
        }
        let text = value[NetBoxDescription.field]?.text ?? ""
        let parts = ["\(host)", row.fields[.dnsName] ?? "", text.isEmpty ? "" : "(\(text))"]
        return (key, .others(label: parts.filter { !$0.isEmpty }.joined(separator: " ")))
    }

    /// The rows at a claim's address that have no mark.
    package func unmarkedRows(at claim: ClaimedAddress) async throws(ProviderError) -> [UnmarkedRow]
    {
        guard let address = claim.address else { return [] }
        let vrf = try await table(of: claim.pool)
        return try await client.list(
            .address, fields: "\(NetBoxRow.addressFields),\(NetBoxDescription.field)",
            where: [("address", "\(address)")]
        ) { value -> UnmarkedRow? in
            guard let row = NetBoxRow.address(value), row.mark == nil, row.vrf == vrf,
                let place = Self.allocated(row), place.address == address
            else { return nil }
            let description = value[NetBoxDescription.field]?.text ?? ""
            let device = [row.fields[.dnsName] ?? "", row.fields[.interface] ?? ""]
            return UnmarkedRow(
                place, for: NetBoxDescription.holder(in: description),
                namesDevice: device != ["", ""], texts: [description] + device)
        }
    }

    /// Writes an allocation's mark to a row that has none.
    package func takeBack(
        _ left: UnmarkedRow, in place: ClaimPool, as label: AddressLabel
    ) async throws(ProviderError) -> Bool {
        let vrf = try await table(of: place)
        let found = try await rows(with: left.place.address, vrf: vrf)
        guard let row = found.first(where: { Self.allocated($0) == left.place }), row.mark == nil
        else { return false }
        let path = "\(NetBoxModel.address.path)\(row.id)/"
        let response = try await client.send(
            .patch, path, body: .object(["custom_fields": mark(for: label, in: place, vrf: vrf)]),
            headers: client.precondition(row))
        guard response.isSuccess || [404, 412].contains(response.status) else {
            throw ProviderError(
                aboutOneObject: response, to: "PATCH \(path)",
                needing: NetBoxModel.address.permission(to: "change"), token: client.token)
        }
        return response.isSuccess
    }

    /// Deletes a claim's address, or only unmarks it if somebody assigned or edited it.
    @discardableResult
    package func remove(_ number: UInt64) async throws(ProviderError) -> [KeptAddress] {
        let rows = try await inspected(number)
        for (row, kept) in rows {
            let isUsed = kept != nil
            let path = "\(NetBoxModel.address.path)\(row.id)/"
            let unmarked = JSONValue.object([
                "custom_fields": .object([GuestMark.field: .null, GuestMark.writtenField: .null])
            ])
            let response = try await client.send(
                isUsed ? .patch : .delete, path, body: isUsed ? unmarked : nil,
                headers: client.precondition(row))
            guard response.isSuccess || response.status == 404 else {
                throw ProviderError(
                    aboutOneObject: response, to: "\(isUsed ? "PATCH" : "DELETE") \(path)",
                    needing: NetBoxModel.address.permission(to: isUsed ? "change" : "delete"),
                    token: client.token)
            }
        }
        return rows.compactMap(\.kept)
    }

    /// The rows with a claim's mark that somebody assigned or edited.
    package func kept(_ number: UInt64) async throws(ProviderError) -> [KeptAddress] {
        try await inspected(number).compactMap(\.kept)
    }

    /// The rows with a claim's mark, and why each has to stay, if it does.
    private func inspected(
        _ number: UInt64
    ) async throws(ProviderError) -> [(row: NetBoxRow, kept: KeptAddress?)] {
        let rows = try await rows(made: [number])
        let claims = await lookUp([number])
        let inspector = NetBoxInspector(client: client, settings: settings, claims: claims)
        let inspection = try await inspector.inspect(
            Set(rows.map { NetBoxObject(.address, $0.id) }))
        return rows.compactMap { row in
            guard let host = row.host else { return nil }
            let reason =
                row.fields[.interface] == ""
                ? inspection.additions[NetBoxObject(.address, row.id)]
                : "somebody assigned it to an interface"
            return (row, reason.map { KeptAddress(host, since: $0) })
        }
    }

    /// Fetches the addresses that have our mark for one of these claim numbers.
    private func rows(made numbers: [UInt64]) async throws(ProviderError) -> [NetBoxRow] {
        let clusters = [cluster] + settings.former.ids
        let marks = Set(
            clusters.flatMap { cluster in numbers.map { GuestMark(claim: $0, of: cluster).text } })
        return try await client.rows(.address, where: "cf_\(GuestMark.field)", in: marks.sorted())
            .filter { marks.contains($0.mark?.text ?? "") }
    }
}

extension NetBoxClient {
    /// The `If-Match` header that makes NetBox refuse a write if the row changed since it was read;
    /// empty if the server does not support it.
    fileprivate func precondition(_ row: NetBoxRow) -> [HTTPRequest.Header] {
        guard version?.matchesVersions ?? false,
            let tag = row.lastUpdated.flatMap({ NetBoxETag(lastUpdated: $0) })
        else { return [] }
        return [("If-Match", tag.text)]
    }
}
