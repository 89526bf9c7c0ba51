package import ClusterState
package import Control
package import Inventory

/// The state store as operations use it: commands get the time of its clock, and failures are
/// errors of the control API.
package struct ControlStore: Sendable {
    package let stateStore: StateStore
    package let clock: SecondsClock

    package init(stateStore: StateStore, clock: @escaping SecondsClock) {
        self.stateStore = stateStore
        self.clock = clock
    }

    /// A copy of the state, for long reads. While it is held, the next command copies what it
    /// changes.
    package var state: ReplicatedState { get async { await stateStore.state } }

    /// This host's site.
    package var site: SiteID { stateStore.site }

    /// The site that a request names, or else this host's.
    package func site(named name: String?) async throws(ControlError) -> SiteID {
        guard let name else { return site }
        let sites = await read(\.sites)
        if let site = SiteID(name), sites.contains(site) { return site }
        throw .notFound(
            "there is no site \(name)",
            remedy: sites.others.isEmpty
                ? "leave the site out, since this pipam has only one"
                : "give one of these: \(sites.all.map(\.name).joined(separator: " "))")
    }

    /// Throws at another site than home, whose hosts alone have the settings that count.
    package func requireHome(to what: String) async throws(ControlError) {
        let home = await read(\.sites.home)
        guard site != home else { return }
        throw .conflict(
            "\(site) is not home, so it cannot \(what)", remedy: "run this on a host of \(home)")
    }

    /// The request with the site of its guest, also if it named none.
    package func withSite<Request: GuestRequest>(_ request: Request) async throws(ControlError)
        -> Request
    {
        var request = request
        request.site = try await site(named: request.site).key
        return request
    }

    /// The leader as far as this node knows.
    package var lead: Lead { get async { await stateStore.lead } }

    /// Reads the state in place. Commands wait meanwhile, so `body` has to be quick.
    package func read<Value: Sendable, Failure>(
        _ body: @Sendable (ReplicatedState) throws(Failure) -> Value
    ) async throws(Failure) -> Value {
        try await stateStore.read { state -> Result<Value, Failure> in
            do throws(Failure) { return .success(try body(state)) } catch { return .failure(error) }
        }.get()
    }

    /// Waits until this node has applied everything that was agreed before the call.
    package func catchUp() async throws(ControlError) {
        do {
            try await stateStore.catchUp()
        } catch {
            guard await !stateStore.read(\.isPaused) else { throw .init(.paused) }
            throw .unavailable(
                "cannot read the cluster's current state: \(error)",
                remedy: commandHint(
                    "add --stale to read this host's copy; pipamctl cluster status shows "
                        + "whether a majority of pipam's hosts is up"))
        }
    }

    /// Proposes one command and returns its receipt. An error says whether the command may have
    /// been applied.
    package func submit(_ body: Command.Body) async throws(ControlError) -> Receipt {
        do { return try await stateStore.submit([body], atSeconds: clock()) } catch {
            throw .init(error)
        }
    }

    /// Proposes one command, and returns its receipt with what it changed, if this node saw that.
    package func submitReporting(_ body: Command.Body) async throws(ControlError) -> (
        receipt: Receipt, step: AppliedStep?
    ) {
        do { return try await stateStore.submitReporting(body, atSeconds: clock()) } catch {
            throw .init(error)
        }
    }

    /// Proposes commands and waits until they are applied. Throws if one is refused.
    package func propose(_ bodies: [Command.Body]) async throws(ControlError) {
        do { try await stateStore.propose(bodies, atSeconds: clock()) } catch { throw .init(error) }
    }

    /// Throws if changes stay paused for an upgrade, so that none is planned against the old state.
    package func awaitUpgrade() async throws(ControlError) {
        do { try await stateStore.awaitUpgrade() } catch { throw .init(error) }
    }
}

/// Returns the present time, in seconds since 1970.
package typealias SecondsClock = @Sendable () -> UInt64
