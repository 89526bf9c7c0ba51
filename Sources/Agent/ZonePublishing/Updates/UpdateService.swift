package import AgentStatus
import ClusterState
import DNSWire
import Inventory
package import Nameserver
import Records
import ServiceLifecycle
package import StateStorage
import Synchronization
import Threads
import Zones

/// Gives the name server the keys for dynamic updates, and applies the updates that it accepts.
///
///     UpdateQueue ──> one command ──> applied here ──> signed, if the zone is ──> the answer
package struct UpdateService: Service {
    /// How long an update waits for the leader's signatures.
    private static let signingTimeout = Duration.seconds(15)

    private let queue: UpdateQueue
    private let stateStore: StateStore
    private let secrets: SecretStore
    private let notices: UpdateNotices

    package init(
        queue: UpdateQueue, stateStore: StateStore, secrets: SecretStore, parts: PartStatus
    ) {
        (self.queue, self.stateStore, self.secrets) = (queue, stateStore, secrets)
        notices = UpdateNotices(parts: parts)
    }

    package func run() async throws {
        await cancelWhenGracefulShutdown {
            await withDiscardingTaskGroup { group in
                group.addTask { await followKeys() }
                for await job in queue.jobs {
                    group.addTask { job.finish(await result(of: job)) }
                }
            }
        }
    }

    // MARK: Updates

    private func result(of job: UpdateQueue.Job) async -> UpdateResult {
        let update: ZoneUpdate
        do throws(UpdateResult) {
            let octets = job.octets
            update = try ZoneUpdate(try UpdateMessage(octets.span), keyName: job.keyName)
        } catch {
            notices.note("the message is malformed", of: job, in: nil)
            return error
        }
        let receipt = try? await stateStore.submit(
            [.keyed(.update(update))], atSeconds: WallClock.nowSeconds())
        guard let outcome = receipt?.outcomes.first else { return .serverFailure }
        guard let refusal = outcome.refusal else {
            return await isServed(update) ? .noError : .serverFailure
        }
        let result = UpdateResult(refusal.reason)
        if [.refused, .notAuthoritative, .outsideZone, .formatError].contains(result) {
            notices.note("\(refusal)", of: job, in: update.zone)
        }
        return result
    }

    private func isServed(_ update: ZoneUpdate) async -> Bool {
        let (apex, names) = (update.zone, Set(update.steps.map(\.key.owner)))
        let isSigned = await stateStore.wait(within: Self.signingTimeout) { state in
            guard let zone = state.zones.signed[apex], zone.isServed else { return true }
            return !zone.open.contains { names.contains($0.owner) }
        }
        let problem = await stateStore.publishingProblem
        return isSigned && problem == nil
    }

    // MARK: Keys

    /// The keys with the zones of each, and the cluster's latest secret.
    private struct View: Equatable, Sendable {
        let keys: [String: UpdateKey]
        let apexes: [String: Set<DomainName>]
        let secretID: UInt64?

        init(_ state: borrowing ReplicatedState) {
            let (keys, zones, secrets) = (state.updateKeys, state.zones, state.secrets)
            self.keys = keys
            apexes = keys.mapValues { $0.apexes(in: zones) }
            secretID = secrets.last?.id
        }
    }

    /// Passes the TSIG keys to the name server, at once and then ahead of each change's zones. Call
    /// it before the name server listens: clients give up when their key is unknown.
    package func grantKeys() async {
        let granted = Mutex<View?>(nil)
        await stateStore.prepare { [queue, secrets] state in
            let view = View(state)
            let isNew = granted.withLock { $0 != view }
            granted.withLock { $0 = view }
            if isNew { _ = Self.grant(view, to: queue, secrets) }
        }
    }

    /// Returns whether this host could decrypt every key.
    private static func grant(_ view: View, to queue: UpdateQueue, _ secrets: SecretStore) -> Bool {
        let grants = view.keys.values.compactMap { key in
            key.opened(with: secrets).map {
                UpdateQueue.Grant(name: key.name, key: $0, zones: view.apexes[key.name] ?? [])
            }
        }
        queue.use(grants)
        return grants.count == view.keys.count
    }

    private func followKeys() async {
        while !Task.isCancelled {
            // Within the read, so that these keys never replace those of a later state.
            let (view, isComplete) = await stateStore.read { state -> (View, Bool) in
                let view = View(state)
                return (view, Self.grant(view, to: queue, secrets))
            }
            notices.keep(for: view.keys)
            let old = view.keys.values.filter {
                SealedForm.secretID(of: $0.sealedSecret) != view.secretID
            }
            if await stateStore.lead.isOurs { await reseal(old) }
            // This host may not have opened its copy of the cluster's secret yet.
            let timeout: Duration = isComplete ? .seconds(60) : .milliseconds(200)
            let hasChanged = await stateStore.wait(within: timeout) { View($0) != view }
            if !hasChanged { await Task.pause(for: .milliseconds(10)) }
        }
    }

    /// Encrypts secrets with the cluster's latest one, so that earlier ones can go. What fails is
    /// tried again in a minute.
    private func reseal(_ keys: [UpdateKey]) async {
        let commands = keys.compactMap { key -> Command.Body? in
            guard let sealed = try? key.secret(from: secrets, sealedWith: secrets),
                SealedForm.secretID(of: sealed) != SealedForm.secretID(of: key.sealedSecret)
            else { return nil }
            return .keyed(.reseal(key.name, former: key.sealedSecret, sealed: sealed))
        }
        _ = try? await stateStore.submit(commands, atSeconds: WallClock.nowSeconds())
    }
}
