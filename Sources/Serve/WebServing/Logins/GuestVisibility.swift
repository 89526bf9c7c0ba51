/// Checks that a login may see every guest in Proxmox, since the web page does not filter guests.
/// Privileges on `/vms` are not enough: a role may not propagate, and NoAccess on a guest or pool
/// shows only when Proxmox is asked about that guest.
actor GuestVisibility {
    /// The outcome of a check.
    enum Verdict: Sendable {
        case seesAll
        case barred(WebRefusal)
        /// The agent does not say which guests there are.
        case noGuestsKnown
        /// Proxmox cannot be asked.
        case failed(WebRefusal)
    }

    /// The highest VMID, used to query the privileges inherited by a guest without its own ACL.
    private static let plainGuest: UInt32 = 999_999_999
    /// The most guests whose privileges are queried one by one because Proxmox does not list them
    /// to the user.
    private static let doubtLimit = 256
    /// The most verdicts that are remembered.
    private static let limit = 4_096

    private let source: any PermissionSource
    private let knownGuests: @Sendable () async -> [UInt32]?
    /// The cached checks with their expiry, keyed by the credential's digest.
    private var verdicts: [[UInt8]: (task: Task<Verdict, Never>, end: ContinuousClock.Instant)] =
        [:]

    init(
        asking source: any PermissionSource, knownGuests: @escaping @Sendable () async -> [UInt32]?
    ) {
        self.source = source
        self.knownGuests = knownGuests
    }

    /// Returns whether the login may see every guest. Concurrent requests share one check, whose
    /// result is cached for `Logins.memory`.
    func verdict(on credential: Credential) async -> Verdict {
        guard credential.isToken || credential.user != "root@pam" else { return .seesAll }
        let digest = credential.digest
        if let known = verdicts[digest], known.end > .now { return await known.task.value }
        let task = Task { () -> Verdict in
            do throws(WebRefusal) {
                return try await check(credential)
            } catch {
                return .failed(error)
            }
        }
        if verdicts.count >= Self.limit { verdicts = [:] }
        verdicts[digest] = (task, .now + Logins.memory)
        let verdict = await task.value
        switch verdict {
        case .seesAll, .barred: break
        case .noGuestsKnown, .failed: if verdicts[digest]?.task == task { verdicts[digest] = nil }
        }
        return verdict
    }

    private func check(_ credential: Credential) async throws(WebRefusal) -> Verdict {
        let who = (credential.isToken ? "the token of " : "") + credential.user
        let refusal = "\(who) may not see every guest, and pipam shows all"
        guard try await sees(Self.plainGuest, credential) else {
            return .barred(
                .forbidden(
                    "\(refusal): the role with VM.Audit does not propagate",
                    remedy: "give it the role PVEAuditor on / in Proxmox, with Propagate"))
        }
        guard let known = await knownGuests() else { return .noGuestsKnown }
        // A guest that was just destroyed is missing too, so the list only tells where to ask.
        let listed = await source.listedGuests(of: credential)
        let doubts = known.filter { !listed.contains($0) }
        for vmid in doubts.prefix(Self.doubtLimit) {
            guard try await !sees(vmid, credential) else { continue }
            return .barred(
                .forbidden(
                    "\(refusal): it lacks VM.Audit on /vms/\(vmid)",
                    remedy:
                        "in Proxmox, remove its NoAccess or other role on that guest or its pool"))
        }
        guard doubts.count <= Self.doubtLimit else {
            throw .unavailable(
                "Proxmox does not list \(doubts.count) of the guests to \(who)",
                remedy: "try again, or open a link from pipamctl web")
        }
        return .seesAll
    }

    /// Whether the login has `VM.Audit` on the guest.
    private func sees(_ vmid: UInt32, _ credential: Credential) async throws(WebRefusal) -> Bool {
        guard let privileges = try await source.privileges(of: credential, on: "/vms/\(vmid)")
        else { throw .refused(credential) }
        return privileges.contains("VM.Audit")
    }
}
