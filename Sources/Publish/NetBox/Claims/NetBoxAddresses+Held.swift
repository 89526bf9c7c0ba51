import ForeignInventory
package import Inventory
import JSON
package import Planning

// MARK: - Others' addresses

extension NetBoxAddresses {
    /// A range or prefix that is closed to claims.
    private struct Block {
        let vrf: Int?
        let holding: Holding
        /// `nil` for a range.
        var prefix: CIDR?
        var isPopulated = false
    }

    /// Lists what cannot be claimed: addresses without our mark, ranges that are reserved or marked
    /// as populated, and ranges and prefixes that are marked as utilized.
    package func held(in place: ClaimPool) async throws(ProviderError) -> [ClosedRange<IPAddress>] {
        let held = try await holdings(in: [place: try await table(of: place)], fields: "")
        return (held[place] ?? []).map(\.addresses)
    }

    /// The same for several networks, with each address's name, interface and description.
    package func holdings(
        in pools: [ClaimPool]
    ) async throws(ProviderError) -> [ClaimPool: [Holding]] {
        let hasVRFs = pools.contains { $0.routingDomain != .global }
        let context = hasVRFs ? try await tables() : NetBoxContext()
        let vrfs = pools.reduce(into: [ClaimPool: Int?]()) { vrfs, pool in
            let first = ScopedAddress(pool.subnet.network, in: pool.routingDomain)
            if let key = context.key(of: first) { vrfs.updateValue(key.vrf, forKey: pool) }
        }
        guard !vrfs.isEmpty else { return [:] }
        return try await holdings(in: vrfs, fields: ",assigned_object,description")
    }

    /// Whether NetBox can be left to pick a free address. It skips only ranges marked as populated,
    /// so any other blocked range or prefix rules that out.
    package func choosesFreeAddress(in place: ClaimPool) async throws(ProviderError) -> Bool {
        let vrf = try await table(of: place)
        return try await blocks(in: [place: vrf]).values.joined().allSatisfy(\.isPopulated)
    }

    /// What others hold in networks, which are given with their VRFs.
    ///
    /// - Parameter fields: further fields of addresses to ask for, each after a comma.
    private func holdings(
        in pools: [ClaimPool: Int?], fields: String
    ) async throws(ProviderError) -> [ClaimPool: [Holding]] {
        let found = try await client.list(
            .address, fields: NetBoxRow.addressFields + fields,
            where: Set(pools.keys.map(\.subnet)).sorted().map { ("parent", "\($0)") }
        ) { value -> (row: NetBoxRow, holding: Holding)? in
            guard let row = NetBoxRow.address(value), let host = row.host else { return nil }
            let texts = [row.fields[.dnsName], value.assignedObject, value["description"]?.text]
            return (row, Holding(host...host, by: texts))
        }
        let claims = await lookUp(found.compactMap { $0.row.mark?.claim })
        let others = PrefixIndex(found.filter { !isOurs($0.row, claims) }) {
            ScopedAddress($0.holding.addresses.lowerBound)
        }
        let blocks = try await blocks(in: pools)
        return pools.reduce(into: [:]) { held, pool in
            let inside = others.overlapping(pool.key.subnet, in: .global)
            held[pool.key] =
                inside.filter { $0.row.vrf == pool.value }.map(\.holding)
                + (blocks[pool.key] ?? []).map(\.holding)
        }
    }

    /// The closed ranges and prefixes of each network. A parent prefix counts only if the network
    /// has no prefix of its own: otherwise its flag says that it was divided up.
    private func blocks(
        in pools: [ClaimPool: Int?]
    ) async throws(ProviderError) -> [ClaimPool: [Block]] {
        // A filter by network would leave out those that only begin or end in it.
        let ranges = try await client.list(
            .addressRange,
            fields: "id,start_address,end_address,status,vrf,mark_populated,mark_utilized,"
                + "description", read: Self.closedRange)
        let utilized = try await prefixes(where: ("mark_utilized", "true"))
        var blocks: [ClaimPool: [Block]] = [:]
        for (pool, vrf) in pools {
            let subnet = pool.subnet
            let marked = utilized.filter { $0.vrf == vrf }
            var found = marked.filter { $0.prefix.map(subnet.contains) ?? false }
            if let parent = marked.first(where: { $0.prefix?.contains(subnet) ?? false }),
                try await prefixes(where: ("prefix", "\(subnet)")).allSatisfy({ $0.vrf != vrf })
            {
                found = [
                    Block(vrf: vrf, holding: .init(subnet.addresses, by: [parent.holding.holder]))
                ]
            }
            blocks[pool] =
                ranges.filter { $0.vrf == vrf && subnet.addresses.overlaps($0.holding.addresses) }
                + found
        }
        return blocks
    }

    private func prefixes(
        where filter: (name: String, value: String)
    ) async throws(ProviderError) -> [Block] {
        try await client.list(.prefix, fields: "id,prefix,vrf,description", where: [filter]) {
            value -> Block? in
            guard let prefix = value["prefix"]?.text.flatMap({ CIDR($0) }) else { return nil }
            let texts = ["prefix \(prefix)", value["description"]?.text]
            return Block(
                vrf: value["vrf"]?["id"]?.integer, holding: Holding(prefix.addresses, by: texts),
                prefix: prefix)
        }
    }

    /// Reads an IP range if it is reserved, or marked as populated or utilized.
    private static func closedRange(_ range: JSONValue) -> Block? {
        let isMarked = ["mark_populated", "mark_utilized"].contains { range[$0]?.flag ?? false }
        guard isMarked || range["status"]?["value"]?.text == "reserved",
            let first = range["start_address"]?.text.flatMap({ InterfaceAddress($0)?.address }),
            let last = range["end_address"]?.text.flatMap({ InterfaceAddress($0)?.address }),
            first <= last
        else { return nil }
        return Block(
            vrf: range["vrf"]?["id"]?.integer,
            holding: Holding(first...last, by: [range["description"]?.text]),
            isPopulated: range["mark_populated"]?.flag ?? false)
    }
}
