package import ClusterMembership
import ClusterState
import DNSWire
import Inventory
package import Nameserver
import Problems
import Records
import ServiceLifecycle
import StateStorage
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
    private let cluster: ClusterRuntime
    private let notices: UpdateNotices

    private var stateStore: StateStore { cluster.stateStore }
    private var secrets: SecretStore { cluster.secrets }

    package init(queue: UpdateQueue, cluster: ClusterRuntime, notices: UpdateNotices) {
        self.queue = queue
        self.cluster = cluster
        self.notices = notices
    }

    package func run() async throws {
        await cancelWhenGracefulShutdown {
            await withDiscardingTaskGroup { group in
                group.addTask { await followKeys() }
                for await job in queue.jobs {
                    notices.recordVerified(job)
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
            await report(job, refused: nil)
            return error
        }
        let refusal: Refusal?
        do { refusal = try await update.submit(to: stateStore) } catch { return .serverFailure }
        guard let refusal else {
            return await isServed(update) ? .noError : .serverFailure
        }
        let result = UpdateResult(refusal.reason)
        if [.refused, .notAuthoritative, .outsideZone, .formatError].contains(result) {
            await report(job, refused: (update, refusal))
        }
        return result
    }

    /// Raises the notice of a refused update; `refused` is `nil` if it could not be read.
    private func report(_ job: UpdateQueue.Job, refused: (update: ZoneUpdate, why: Refusal)?) async
    {
        let notes = await stateStore.read { state -> [RefusalNote] in
            guard let key = state.updateKeys[job.keyName] else { return [] }
            var reason = "the message is malformed"
            var remedy: Remedy = "correct the client"
            if let (update, why) = refused {
                reason = "\(why)"
                remedy = update.remedy(for: why, with: key, in: state)
            }
            return [
                .init(reason, remedy: remedy, key: key, from: job.client, in: refused?.update.zone)
            ]
        }
        await notices.add(notes)
    }

    /// Waits until the updated names are signed, if their zone is. Returns whether this host's name
    /// server serves the update.
    private func isServed(_ update: ZoneUpdate) async -> Bool {
        let apex = update.zone
        let names = Set(update.steps.map(\.key.owner))
        let isSigned = await stateStore.wait(within: Self.signingTimeout) { state in
            guard let zone = state.zones.signed[apex], zone.isServed else { return true }
            return !zone.open.contains { names.contains($0.owner) }
        }
        let problem = await stateStore.publishingProblem
        return isSigned && problem == nil
    }

    // MARK: Keys

    /// The update keys, the zones that each may transfer, and the cluster's secrets.
    private struct View: Equatable, Sendable {
        let keys: [String: UpdateKey]
        let apexes: [String: Set<DomainName>]
        let secrets: [StoredSecret]

        init(_ state: borrowing ReplicatedState) {
            let zones = state.zones
            keys = state.updateKeys
            secrets = state.secrets
            apexes = keys.mapValues { $0.mayTransfer ? $0.apexes(in: zones) : [] }
        }
    }

    /// Passes the TSIG keys to the name server, at once and then ahead of each change's zones. Call
    /// it before the name server listens: clients give up when their key is unknown.
    package func grantKeys() async {
        let granted = Mutex<View?>(nil)
        await stateStore.prepare { state in
            let view = View(state)
            let isNew = granted.withLock { $0 != view }
            granted.withLock { $0 = view }
            guard isNew else { return }
            // A key can arrive right behind the secret that it is encrypted with.
            cluster.openSecrets(of: state)
            queue.use(
                view.keys.values.compactMap { key in
                    key.opened(with: secrets).map {
                        .init(name: key.name, key: $0, zones: view.apexes[key.name] ?? [])
                    }
                })
        }
    }

    /// Whenever update keys or secrets change, refreshes the notices of refusals. The leader also
    /// re-encrypts keys that use an old cluster secret.
    private func followKeys() async {
        while !Task.isCancelled {
            let view = await stateStore.read { View($0) }
            await notices.review()
            let old = view.keys.values.filter {
                SealedHeader.secretID(of: $0.sealedSecret) != view.secrets.last?.id
            }
            if await stateStore.lead.isOurs { await reseal(old) }
            let hasChanged = await stateStore.wait(within: .seconds(60)) { View($0) != view }
            if !hasChanged { await Task.pause(for: .milliseconds(10)) }
        }
    }

    /// Encrypts secrets with the cluster's latest one, so that earlier ones can go. What fails is
    /// tried again in a minute.
    private func reseal(_ keys: [UpdateKey]) async {
        let commands = keys.compactMap { key -> Command.Body? in
            guard let sealed = try? key.secret(from: secrets, sealedWith: secrets),
                SealedHeader.secretID(of: sealed) != SealedHeader.secretID(of: key.sealedSecret)
            else { return nil }
            return .keyed(.reseal(key.name, former: key.sealedSecret, sealed: sealed))
        }
        _ = try? await stateStore.submit(commands, atSeconds: WallClock.nowSeconds())
    }
}
