import ForeignInventory
import Inventory
import JSON
import Planning

/// What pipam gave a claim's address besides the values of its fields: the mask, the VRF, and which
/// fields it filled. The row's mark records that, so that a later change of the settings or of the
/// network is not mistaken for a person's edit.
struct NetBoxClaimPlace {
    static let maskName = "claim_mask"
    private static let vrfName = "claim_vrf"
    private static let filledName = "claim_filled"

    /// The prefix length; `nil` if it is not known.
    private let mask: String?
    /// The ids that the VRF may have, with "" for the global table; `nil` if it is not known.
    private let vrfs: [String]?
    private let filled: [String]

    /// Describes an address in `pool`.
    ///
    /// - Parameter pool: `nil` if the cluster's state does not know the claim.
    /// - Parameter vrfs: the ids of the VRFs that have the name of the pool's routing domain.
    init(in pool: ClaimPool?, vrfs: [Int], defaults: NetBoxDefaults) {
        mask = pool.map { "\($0.subnet.prefixLength)" }
        self.vrfs = pool.map { $0.routingDomain == .global ? [""] : vrfs.map { "\($0)" } }
        filled = Set(defaults.body(for: .address).keys).union([NetBoxDescription.field]).sorted()
    }

    /// The entries for the mark of a new address.
    var written: [String: String] {
        let entries: [String: String?] = [
            Self.maskName: mask, Self.vrfName: vrfs?.first,
            Self.filledName: filled.joined(separator: " "),
        ]
        return entries.compactMapValues { $0 }
    }

    /// The fields that pipam filled for a claim and that are empty now. A guest that takes over the
    /// row keeps the record of them.
    ///
    /// - Parameter assumed: the fields to check if the mark has no record.
    static func emptiedFields(
        of row: NetBoxRow, _ value: JSONValue, assuming assumed: [String] = []
    ) -> [String] {
        let filled = row.written[filledName]?.split(separator: " ").map(String.init) ?? assumed
        // A NetBox before 4.5 has no `owner`, and ignores it.
        return filled.filter { [.null, .string("")].contains(value.members?[$0]) }
    }

    /// What a person has changed, by the row's mark or else by this description; `nil` if nothing.
    ///
    /// - Parameter value: the whole object of the API.
    func edit(of row: NetBoxRow, _ value: JSONValue) -> String? {
        var names = Self.emptiedFields(of: row, value, assuming: filled)
        let length = InterfaceAddress(row.fields[.address] ?? "").map { "\($0.prefixLength)" }
        if let mask = row.written[Self.maskName] ?? mask, mask != length { names.append("mask") }
        if let vrfs = row.written[Self.vrfName].map({ [$0] }) ?? vrfs,
            !vrfs.contains(row.vrf.map { "\($0)" } ?? "")
        {
            names.append("vrf")
        }
        return names.isEmpty ? nil : "somebody changed \(names.sorted().joined(separator: ", "))"
    }
}

extension NetBoxInspector {
    /// What people changed in the rows of claims without adding anything. Other rows are skipped.
    func editsOfClaims(
        among rows: [NetBoxRow]
    ) async throws(ProviderError) -> [NetBoxObject: String] {
        let pools = rows.compactMap { claims[$0.mark?.claim]?.pool }
        let ids = Set(rows.filter { $0.mark?.isClaim == true }.map(\.id))
        guard !ids.isEmpty else { return [:] }
        var tables = NetBoxContext()
        if pools.contains(where: { $0.routingDomain != .global }) {
            for value in try await client.list(.vrf, fields: "id,name") { tables.add(vrf: value) }
        }
        let values = try await client.list(
            .address, fields: "", where: ids.sorted().map { ("id", "\($0)") })
        return values.reduce(into: [:]) { edits, value in
            guard let row = NetBoxRow.address(value), ids.contains(row.id) else { return }
            let pool = claims[row.mark?.claim]?.pool
            let place = NetBoxClaimPlace(
                in: pool, vrfs: pool.map { tables.vrfs(of: $0.routingDomain) } ?? [],
                defaults: settings.defaults)
            edits[NetBoxObject(.address, row.id)] = place.edit(of: row, value)
        }
    }
}
