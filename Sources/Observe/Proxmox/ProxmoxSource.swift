import HTTPClient
package import Inventory
import JSON
import Problems
import ProxmoxGuests

/// The guests of a cluster, seen through Proxmox's API.
///
/// `Collector` decides which calls to make; this actor makes them. Each call runs in a task of its
/// own, so that a guest agent that hangs delays no collection: its answer is part of a later one.
package actor ProxmoxSource {
    /// The guests that are known to the cluster, with the place where each was last seen.
    package typealias KnownGuests = @Sendable () async -> [GuestID: GuestPlace]

    /// How often the certificates of hosts that are not in use are checked.
    private static let spareTestInterval = Duration.seconds(3_600)

    private let settings: ProxmoxSettings
    private let api: ProxmoxAPI
    private var collector: Collector
    private var guestLists = GuestLists()
    private var running: [Call: Task<Void, Never>] = [:]
    /// Gets a value whenever an answer came in; `nil` while nothing waits.
    private var wakeup: AsyncStream<Void>.Continuation?
    private var isCollecting = false
    /// Whether a full collection has succeeded yet. Only the first waits for all guest agents.
    private var hasCollectedInFull = false
    /// The token's privileges at the last `selfTest` that succeeded.
    private var testedPermissions: Permissions?
    private var testedAt = ContinuousClock.now
    /// When the full collection that continues beside others has to end.
    private var fullDeadline = ContinuousClock.now

    /// Creates the API client without making a request. Throws `unusableSettings` if URLs, CA
    /// certificates or fingerprints cannot be read.
    package init(settings: ProxmoxSettings, site: SiteID) throws(ProxmoxError) {
        self.settings = settings
        api = try ProxmoxAPI(settings)
        collector = Collector(settings: settings, site: site)
    }

    deinit {
        for task in running.values { task.cancel() }
    }

    /// Compares the token's privileges with the needed ones. If it loses sight of guests after the
    /// first call, none counts as gone. Throws if the API cannot be reached.
    package func selfTest() async throws(ProxmoxError) -> PrivilegeCheck {
        let data = try await api.get(.permissions).get()
        guard let permissions = Permissions(data) else {
            throw .malformed(call: Call.permissions.path, reason: "not of the documented form")
        }
        let version = try await api.get(.version).get()["version"]?.text ?? ""
        collector.setBaseline(permissions)
        let status = try await visibleStatus()
        testedPermissions = permissions
        testedAt = .now
        return PrivilegeCheck(
            version: version.cut(toOctets: Bounds.text), clusterName: status?.name,
            nodes: status?.nodes.keys.sorted() ?? [],
            gaps: RequiredPrivileges.gaps(permissions, version: version, pools: settings.pools),
            notes: await notes(permissions),
            isTokenOfSetup: settings.token.id == ProxmoxError.tokenOfSetup)
    }

    /// Whether a full collection found that the token's privileges changed since `selfTest`, or the
    /// hosts that are not in use have to be checked again.
    package var isTestDue: Bool {
        collector.permissions != testedPermissions
            || api.hasSpares && .now >= testedAt + Self.spareTestInterval
    }

    /// The hosts of the cluster, each with the address of its name; empty if the token may not see
    /// them. Throws if the API cannot be reached.
    package func hosts() async throws(ProxmoxError) -> [Host] {
        try await visibleStatus()?.nodes.map { name, node in
            Host(name: name, addresses: [node.address].compactMap(\.self))
        } ?? []
    }

    /// The hosts of the cluster; `nil` if the token may not see them.
    package func hostList() async throws(ProxmoxError) -> ProxmoxHostList? {
        try await visibleStatus()?.hostList
    }

    /// The names of the hosts that are online. Throws if the API cannot be reached.
    package func onlineHosts() async throws(ProxmoxError) -> [String] {
        try await visibleStatus()?.nodes.filter(\.value.isOnline).map(\.key) ?? []
    }

    /// Whether a guest's configuration is at this place; `nil` if the API does not say.
    package func exists(_ place: GuestPlace) async -> Bool? {
        switch await api.get(.presence(place)) {
        case .success: true
        case .failure(.missing): false
        case .failure: nil
        }
    }

    /// Reads the cluster status; `nil` if the token may not see it, which the gaps report.
    private func visibleStatus() async throws(ProxmoxError) -> ClusterStatus? {
        await api.seekQuorum()
        switch await api.get(.clusterStatus) {
        case .success(let data): return ClusterStatus(data)
        case .failure(.forbidden): return nil
        case .failure(let error): throw error
        }
    }

    /// Warnings about the API's URLs, and about trusted tags that any guest's editor can set.
    private func notes(_ permissions: Permissions) async -> [Problem] {
        var notes = await api.notes()
        // Without Sys.Audit, Proxmox shows only a part of the datacenter's settings.
        guard !settings.trustedTags.isEmpty, permissions.reaches("Sys.Audit", on: "/"),
            case .success(let options) = await api.get(.options)
        else { return notes }
        notes += [TagAccess(options).caution(trusted: settings.trustedTags)].compactMap(\.self)
        return notes
    }

    /// Makes the next collections read these guests and ask their agents, after a change that the
    /// cluster's list does not show, such as a hot-plugged NIC.
    package func expectChanges(of vmids: Set<UInt32>) {
        collector.expectChanges(of: vmids, now: .now)
    }

    /// Sets the containers whose addresses are not polled through the API, because the observer
    /// reports them.
    package func leave(_ containers: Set<UInt32>) { collector.leave(containers) }

    /// Makes the next collections ask all running guests for their interfaces, due or not.
    package func requestPolls() { collector.requestPolls(now: .now) }

    /// Ends what `requestPolls` began. Returns how many guests have no new result.
    package func endRequestedPolls() -> Int { collector.endRequestedPolls(now: .now) }

    // MARK: Collections

    /// Reads the guests in the scope. `known` are the guests that are known so far and where they
    /// were last; the result names those that are proven to be gone. `progress` gets the number of
    /// guests that are done, and of all that have to be read.
    ///
    /// Throws if the cluster's list of guests cannot be read, or if a collection is under way; then
    /// nothing changes. Later failures are among the problems, and guests that were not read in
    /// time follow in a later collection.
    package func collect(
        _ depth: CollectionDepth, in scope: CollectionScope = .cluster,
        known: [GuestID: GuestPlace] = [:],
        progress: (@Sendable (_ done: Int, _ total: Int) -> Void)? = nil
    ) async throws(ProxmoxError) -> Collection {
        try await collect(depth, in: scope, within: nil, progress: progress) { known }
    }

    /// Reads the guests in the scope, and returns after `timeout` with what has been read by then.
    /// The rest of a full collection continues beside collections of changes, whose guests go
    /// first; the collection that ends it says so.
    package func collect(
        _ depth: CollectionDepth, in scope: CollectionScope, within timeout: Duration?,
        progress: (@Sendable (_ done: Int, _ total: Int) -> Void)? = nil, known: KnownGuests
    ) async throws(ProxmoxError) -> Collection {
        guard !isCollecting else { throw .busy }
        isCollecting = true
        defer { isCollecting = false }
        let started = ContinuousClock.now
        if depth == .full { fullDeadline = started + settings.cycleTimeout }
        let list = try await begin(depth, scope, known)
        startCalls()
        await settle(
            by: started + (timeout ?? settings.cycleTimeout),
            waitsForAll: timeout == nil && depth == .full && !hasCollectedInFull,
            progress: progress)
        if Task.isCancelled { throw .cancelled }
        if depth == .full, !collector.hasFailed { hasCollectedInFull = true }
        let isLate =
            timeout == nil
            ? !collector.isWaitingForAgentsOnly
            : collector.isSurveying && ContinuousClock.now >= fullDeadline
        var collection = collector.finish(
            isLate: isLate, leavingNewcomersAt: timeout == nil ? nil : .now)
        collection.listOctets = list.octets
        collection.guestLists = list.guests
        if let problem = Problem(clockOffsetSeconds: api.clockOffsetSeconds) {
            collection.problems = (collection.problems + [problem]).sorted()
        }
        return collection
    }

    /// The guest list's size in bytes, and a digest of each node's guests.
    private typealias ListStatus = (octets: Int, guests: [String: UInt64])

    private func begin(
        _ depth: CollectionDepth, _ scope: CollectionScope, _ known: KnownGuests
    ) async throws(ProxmoxError) -> ListStatus {
        guard depth != .due else {
            collector.proceed(depth, in: scope, now: .now)
            return (0, [:])
        }
        // Before the list, which has to come from the host that the status comes from.
        if depth == .full { await api.seekQuorum() }
        let answer = try await api.response(to: .resources).get()
        let digest = answer.isSuccess ? ListDigest(answer.body) : nil
        let guests =
            scope.includesHosts ? digest.map { guestLists.follow($0) } ?? [:] : [:]
        let status = (answer.body.count, guests)
        if let digest, depth == .changes, collector.resume(digest, in: scope, now: .now) {
            return status
        }
        let list = try read(answer, digest, scope)
        if list.uptimes.isEmpty, collector.permissions?.mayShowGuests == false {
            throw .seesNothing(token: settings.token.id)
        }
        let guestsKnown = await known()
        collector.begin(
            depth, in: scope, list: list, digest: digest, known: guestsKnown, now: .now)
        return status
    }

    private func read(
        _ answer: HTTPResponse, _ digest: ListDigest?, _ scope: CollectionScope
    ) throws(ProxmoxError) -> ResourceList {
        if let digest,
            let list = ResourceList(
                document: answer.body, digest,
                isWanted: { collector.isChange($0, on: $1, in: scope) })
        {
            return list
        }
        let data = try api.read(answer, to: .resources).get()
        guard let list = ResourceList(data) else {
            throw .malformed(call: Call.resources.path, reason: "no list of guests")
        }
        return list
    }

    // MARK: Calls

    private func startCalls() {
        while let call = collector.next() {
            let digest = collector.knownDigest(of: call)
            running[call] = Task { [api, weak self] in
                let response = await api.response(to: call)
                if let digest, case .success(let answer) = response, answer.isSuccess,
                    GuestConfiguration.isSame(digest, in: answer.body)
                {
                    await self?.finishSame(call)
                } else {
                    await self?.finish(call, response.flatMap { api.read($0, to: call) })
                }
            }
        }
    }

    private func finish(_ call: Call, _ result: Result<JSONValue, ProxmoxError>) {
        running[call] = nil
        collector.receive(result, to: call, now: .now, random: .random(in: 0..<1))
        startCalls()
        wakeup?.yield()
    }

    /// Completes a call whose answer shows that the guest's configuration is unchanged.
    private func finishSame(_ call: Call) {
        running[call] = nil
        collector.receiveSame(call, now: .now)
        startCalls()
        wakeup?.yield()
    }

    // MARK: Waiting

    /// Returns when everything has been read, when only agents are missing and their timeout has
    /// passed, at the deadline, or when the task is cancelled.
    private func settle(
        by deadline: ContinuousClock.Instant, waitsForAll: Bool,
        progress: (@Sendable (Int, Int) -> Void)?
    ) async {
        let (wakeups, wakeup) = AsyncStream.makeStream(
            of: Void.self, bufferingPolicy: .bufferingNewest(1))
        self.wakeup = wakeup
        defer { self.wakeup = nil }
        wakeup.yield()
        await withTaskGroup { group in
            group.addTask { await Self.wake(wakeup, at: deadline) }
            var agentDeadline: ContinuousClock.Instant?
            for await _ in wakeups {
                let (done, total) = collector.progress
                progress?(done, total)
                let now = ContinuousClock.now
                if collector.isDone || now >= deadline { break }
                guard collector.isWaitingForAgentsOnly, !waitsForAll else { continue }
                let end = agentDeadline ?? now + settings.agentTimeout
                if now >= end { break }
                guard agentDeadline == nil else { continue }
                agentDeadline = end
                group.addTask { await Self.wake(wakeup, at: end) }
            }
            group.cancelAll()
        }
    }

    private static func wake(
        _ wakeup: AsyncStream<Void>.Continuation, at instant: ContinuousClock.Instant
    ) async {
        // Cancelled when the waiting has ended.
        do { try await Task.sleep(until: instant) } catch { return }
        wakeup.yield()
    }
}
