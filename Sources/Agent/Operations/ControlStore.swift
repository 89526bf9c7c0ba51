import ClusterState
import Control
import Inventory
import StateStorage

/// The state store as operations use it: commands get the time of its clock, and failures are
/// errors of the control API.
struct ControlStore: Sendable {
    let stateStore: StateStore
    let clock: SecondsClock

    /// A copy of the state, for long reads. While it is held, the next command copies what it
    /// changes.
    var state: ReplicatedState { get async { await stateStore.state } }

    /// The leader as far as this node knows.
    var lead: Lead { get async { await stateStore.lead } }

    /// Reads the state in place. Commands wait meanwhile, so `body` has to be quick.
    func read<Value: Sendable, Failure>(
        _ body: @Sendable (ReplicatedState) throws(Failure) -> Value
    ) async throws(Failure) -> Value {
        try await stateStore.read { state -> Result<Value, Failure> in
            do throws(Failure) { return .success(try body(state)) } catch { return .failure(error) }
        }.get()
    }

    /// Waits until this node has applied everything that was agreed before the call.
    func catchUp() async throws(ControlError) {
        do {
            try await stateStore.catchUp()
        } catch {
            throw .unavailable(
                "cannot read the cluster's current state: \(error)",
                remedy: "add --stale to read this host's copy; pipamctl cluster status shows "
                    + "whether a majority of pipam's hosts is up")
        }
    }

    /// Proposes one command and returns its receipt. An error says whether the command may have
    /// been applied.
    func submit(_ body: Command.Body) async throws(ControlError) -> Receipt {
        do { return try await stateStore.submit([body], atSeconds: clock()) } catch {
            throw .init(error)
        }
    }

    /// Proposes one command, and returns its receipt with what it changed, if this node saw that.
    func submitReporting(_ body: Command.Body) async throws(ControlError) -> (
        receipt: Receipt, step: AppliedStep?
    ) {
        do { return try await stateStore.submitReporting(body, atSeconds: clock()) } catch {
            throw .init(error)
        }
    }

    /// Proposes commands and waits until they are applied. Throws if one is refused.
    func propose(_ bodies: [Command.Body]) async throws(ControlError) {
        do { try await stateStore.propose(bodies, atSeconds: clock()) } catch { throw .init(error) }
    }

    /// Throws unless every member supports a feature of level 3.
    func requireAddressTable(for feature: String) async throws(ControlError) {
        guard await !stateStore.read(\.rules.sharesAddressTable) else { return }
        throw .unavailable(
            """
            \(feature) needs a newer version of pipam on every host (level 3), and a member runs \
            an earlier version
            """,
            remedy: "upgrade all hosts; pipamctl cluster members shows their versions")
    }
}

/// Returns the present time, in seconds since 1970.
package typealias SecondsClock = @Sendable () -> UInt64

extension ControlError {
    /// A request needs a version that not every member has.
    static func awaitsUpgrade(_ problem: String) -> Self {
        .unavailable(
            problem,
            remedy: "upgrade the hosts that pipamctl cluster members shows with an older one")
    }

    /// The same for what the cluster cannot do, such as "hide guests".
    static func cannotYet(_ task: String) -> Self {
        .unavailable(
            "this cluster cannot \(task) yet, since a member runs an older version",
            remedy: "upgrade every member: pipamctl cluster members shows them")
    }
}

extension DerivationRules {
    /// Throws unless every member supports a feature of level 4.
    func require(_ feature: String) throws(ControlError) {
        guard !tiesClaimsToGuests else { return }
        throw .awaitsUpgrade(
            "\(feature) has to wait for the upgrade: it needs version 0.4.0 on every host")
    }
}
