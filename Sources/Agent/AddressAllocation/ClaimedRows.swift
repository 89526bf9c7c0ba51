import ClusterState
import Inventory
package import Planning
package import StateStorage
import Threads

/// Compares one IPAM server with the claims and entries that it gave addresses to, and restores
/// the rows that somebody deleted. Of a row that exists, it changes only the mark.
package struct ClaimedRows: Sendable {
    /// What a comparison found.
    package struct Review: Sendable {
        /// The rows to create again, or to take back.
        package fileprivate(set) var missing: [Wanted] = []
        /// Rows that somebody renumbered, and addresses that have a second holder.
        package fileprivate(set) var conflicts: [IPAMConflict] = []
    }

    /// The address object that the IPAM server should have for a claim or an entry.
    package struct Wanted: Sendable {
        fileprivate let address: IPAddress
        /// The network as it is now, which may have grown.
        fileprivate let pool: ClaimPool
        fileprivate let label: AddressLabel
        /// Who has the address, in words for messages, such as "the claim for door".
        fileprivate let owner: String
        /// Whether the row is recreated if deleted: true for entries and permanent claims.
        fileprivate let isRestored: Bool
        /// How to recognise the row that an entry may have left at the address.
        fileprivate let former: FormerRow?
        /// That row, if the server has it.
        fileprivate var left: UnmarkedRow?

        /// The plan step that creates this row, or takes it back.
        package var step: IPAMStep {
            IPAMStep(
                left == nil ? .create : .adopt, object(address), of: nil,
                fields: [.init("for", to: owner)])
        }

        fileprivate func conflict(with other: String) -> IPAMConflict {
            IPAMConflict(
                object(address), of: nil,
                reason: "it has two holders: \(owner) in pipam, and \(other) at the server; free "
                    + "it in one of the two places", current: [other])
        }
    }

    private let entry: AddressServers.Entry
    private let stateStore: StateStore
    private let clock: @Sendable () -> UInt64
    /// Edited rows as they were when their allocations ended.
    var leftRows: [UnmarkedRow] = []

    package init(
        at entry: AddressServers.Entry, stateStore: StateStore,
        clock: @escaping @Sendable () -> UInt64 = { WallClock.nowSeconds() }
    ) {
        self.clock = clock
        self.entry = entry
        self.stateStore = stateStore
    }

    /// Finds the missing and conflicting rows at the server. Sends no request if pipam has no
    /// allocations there.
    package func review() async throws(ProviderError) -> Review {
        let all = await stateStore.read { state in
            let made = allocations(in: state)
            return zip(state.claimedAddresses(for: made), made).map {
                (claim: $0, wanted: wanted(for: $1, in: state))
            }
        }
        var review = Review()
        guard !all.isEmpty else { return review }
        let found = try await entry.server.rows(of: all.map(\.claim))
        var missing: [ScopedAddress: Wanted] = [:]
        for (claim, wanted) in all {
            guard let rows = found[claim.number] else { continue }
            review.conflicts += rows.compactMap { $0.renumbering(of: claim) }
            guard var wanted, !rows.contains(.ours) else { continue }
            if let other = rows.compactMap(\.otherHolder).first {
                if let former = wanted.former, rows.compactMap(\.otherHolder).count == 1 {
                    wanted.left = try await entry.server.unmarkedRows(at: claim)
                        .first { former.matches($0, left: leftRows) }
                }
                if wanted.left != nil {
                    review.missing.append(wanted)
                } else {
                    review.conflicts.append(wanted.conflict(with: other))
                }
            } else if wanted.isRestored {
                missing[ScopedAddress(wanted.address, in: wanted.pool.routingDomain)] = wanted
            }
        }
        for (pool, rows) in Dictionary(grouping: missing.values, by: \.pool) {
            let held = try await entry.reader.held(in: pool)
            for row in rows {
                if held.contains(where: { $0.contains(row.address) }) {
                    review.conflicts.append(row.conflict(with: "a reserved range or subnet"))
                } else {
                    review.missing.append(row)
                }
            }
        }
        review.missing.sort { $0.address < $1.address }
        review.conflicts.sort { $0.object < $1.object }
        return review
    }

    /// Creates a row again under its old number, or takes back the one that an entry has left.
    /// `false` if the address was taken, or its claim has ended, since the review.
    @discardableResult
    package func restore(_ row: Wanted) async throws(ProviderError) -> Bool {
        guard await isAllocated(row), let made = try await make(row) else { return false }
        guard await isAllocated(row) else {
            // The claim ended meanwhile, and its removal may have found nothing.
            try await entry.server.remove(row.label.number)
            return false
        }
        await record(made, for: row)
        return true
    }

    private func make(_ row: Wanted) async throws(ProviderError) -> AllocatedAddress? {
        guard let left = row.left else {
            return try await entry.server.allocate(row.address, in: row.pool, as: row.label)
        }
        // The mark records the description that pipam wrote then, so that an edit still shows.
        let label = AddressLabel(
            row.label.number, for: FormerRow.key(in: left)?.text ?? row.label.holder)
        return try await entry.server.takeBack(left, in: row.pool, as: label) ? left.place : nil
    }

    /// Keeps the id of an entry's row in the state, for `FormerRow`. If the cluster does not
    /// answer, the row is known by its description alone.
    private func record(_ made: AllocatedAddress, for row: Wanted) async {
        let step = await stateStore.read { state in
            state.allocation(row.label.number).flatMap {
                state.claim(of: $0.key, in: $0.pool) == nil ? $0.keeping(made) : nil
            }
        }
        guard let step else { return }
        _ = try? await stateStore.submit([.allocate(step)], atSeconds: clock())
    }

    /// Lets the server record the names that it has looked up for the rows.
    func recordResolvedNames() async throws(ProviderError) {
        let claims = await stateStore.read { $0.claimedAddresses(for: allocations(in: $0)) }
        try await entry.server.recordResolvedNames(of: claims)
    }

    /// The allocations for which the server should have a row.
    private func allocations(in state: ReplicatedState) -> [Allocation] {
        state.allocations.filter {
            $0.server == entry.name && !$0.isBeingRemoved && $0.created != nil
        }
    }

    private func isAllocated(_ row: Wanted) async -> Bool {
        await stateStore.read { $0.allocation(row.label.number)?.isBeingRemoved == false }
    }

    /// The row that the server should have for an allocation. `nil` if the address is free, has
    /// left `claim_networks`, or is written for a guest.
    private func wanted(for allocation: Allocation, in state: ReplicatedState) -> Wanted? {
        guard let address = allocation.scopedAddress, state.guests(using: address).isEmpty else {
            return nil
        }
        let claim = state.claim(on: address)
        let own = state.manualEntry(at: address)
        let pool = claim?.pool ?? allocation.pool
        guard claim != nil || own != nil, entry.gives(in: pool) else { return nil }
        return Wanted(
            address: address.address, pool: pool,
            label: AddressLabel(
                allocation.number, for: claim?.holder ?? "\(allocation.key)"),
            owner: claim.map { "the claim for \($0.holder)" }
                ?? own?.name.map { "the entry \($0)" } ?? "an entry",
            isRestored: claim.map { !$0.followsGuest && $0.expiresAtSeconds == nil } ?? true,
            former: own.flatMap { FormerRow(of: $0, allocation, in: state) })
    }
}

private func object(_ address: IPAddress) -> IPAMObjectName {
    IPAMObjectName(kind: "address", name: "\(address)")
}

extension ClaimRow {
    fileprivate var otherHolder: String? {
        if case .others(let label) = self { label } else { nil }
    }

    /// The conflict to report if somebody changed the IP address of the claim's row; else `nil`.
    fileprivate func renumbering(of claim: ClaimedAddress) -> IPAMConflict? {
        guard case .renumbered(let address, let field) = self, let former = claim.address else {
            return nil
        }
        return IPAMConflict(
            object(address), of: nil,
            reason: "it bears the mark of the claimed address \(former); empty its \(field)")
    }
}

extension StateStore {
    /// A callback with which an IPAM client looks up claimed addresses by allocation number.
    package nonisolated var claimLookup: ClaimedAddresses.Lookup {
        { numbers in
            await self.read { state in
                ClaimedAddresses(state.claimedAddresses(for: numbers.compactMap(state.allocation)))
            }
        }
    }
}
