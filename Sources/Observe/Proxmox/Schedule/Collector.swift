import HTTPClient
import Inventory
import Problems
import ProxmoxGuests

/// Decides which calls to make, and what their answers mean. It has no clock and no network: time,
/// random numbers and answers are passed in, calls and a `Collection` are returned.
///
///     begin(list) -> next() ... receive(answer) -> next() ... -> finish()
///
/// Calls may be under way when a collection finishes; their answers count for the next one. So a
/// full collection may extend over several collections of changes.
struct Collector {
    let settings: ProxmoxSettings
    let site: SiteID
    var queue: CallQueue
    var guests: [UInt32: TrackedGuest] = [:]
    var topology: Topology
    var subnets = SDNSubnets()
    var health = NodeHealth()
    var status: ClusterStatus?
    /// The token's privileges when they were first read.
    var baseline: Permissions?
    /// Its privileges as of the last full collection.
    var permissions: Permissions?
    var cycle = Cycle()
    var survey: Survey?
    /// The guests that are known to the cluster, by VMID.
    var known: [UInt32: [GuestID]] = [:]
    /// The last unlisted guest checked for deletion; the next full collection continues after it.
    var lastProof: GuestID?
    /// The guests whose interfaces a person has asked for, in the order of their calls.
    var requested: [UInt32] = []
    /// Containers whose interfaces the observer reports.
    private var seenContainers: Set<UInt32> = []
    /// The factor that lengthens routine polling intervals to stay within `maximumRoutineCalls`.
    private(set) var stretch = 1.0
    /// The digest of the list that was last handled, and its scope.
    private var followed: (digest: UInt64, scope: CollectionScope)?

    /// The state of one collection.
    struct Cycle {
        var depth = CollectionDepth.changes
        var scope = CollectionScope.cluster
        /// Guests to report.
        var touched: Set<UInt32> = []
        /// Guests that are proven to be gone.
        var gone: Set<GuestID> = []
        /// Known guests are missing in the list, and no full collection has looked for them yet.
        var missesGuests = false
        /// The number of guests that this collection has to read.
        var total = 0
        var problems: Set<Problem> = []
        /// Why no further call can succeed; `nil` if they can.
        var failure: ProxmoxError?
    }

    /// The state of a full collection that has not ended.
    struct Survey {
        var departures: MissingGuests
        var hasStatus = false
        var hasPermissions = false
        /// Its calls without an answer yet, except those to guest agents.
        var calls: Set<Call> = []
        var problems: Set<Problem> = []
    }

    init(settings: ProxmoxSettings, site: SiteID) {
        self.settings = settings
        self.site = site
        queue = CallQueue(
            maximumCalls: settings.maximumCalls, maximumAgentCalls: settings.maximumAgentCalls)
        topology = Topology(routingDomains: settings.routingDomains)
    }

    /// Records the token's privileges as the baseline for detecting later losses. Keeps the old
    /// baseline if the token can no longer see all guests.
    mutating func setBaseline(_ new: Permissions) {
        permissions = new
        if baseline.flatMap({ new.lostSight(since: $0) }) == nil { baseline = new }
    }

    /// Whether this collection waits only for calls about changed guests, as all but full ones do.
    /// Other answers count for the next one: with 10,000 guests, a call is always under way.
    private var waitsForUrgent: Bool { cycle.depth != .full }
    /// Whether a full collection has calls without an answer.
    var isSurveying: Bool { survey?.calls.isEmpty == false }
    /// Whether only calls to guest agents are left to wait for.
    var isWaitingForAgentsOnly: Bool {
        cycle.failure != nil || (waitsForUrgent ? queue.urgentPlainCount : queue.plainCount) == 0
    }
    /// Whether nothing is left to wait for.
    var isDone: Bool {
        cycle.failure != nil || (waitsForUrgent ? queue.urgentCount == 0 : queue.isEmpty)
    }
    /// Whether it ended early, since the API could not be asked any more.
    var hasFailed: Bool { cycle.failure != nil }
    /// The number of guests that were read, and of those that have to be.
    var progress: (done: Int, total: Int) {
        (max(0, cycle.total - queue.guestCount), cycle.total)
    }

    /// The next call that may start; it counts as under way until `receive`.
    mutating func next() -> Call? {
        let call = queue.next()
        if case .configuration(let place)? = call { guests[place.vmid]?.beginReading() }
        return call
    }

    /// Schedules a poll of these guests, after a change that the cluster's list does not show.
    func expectChanges(of vmids: Set<UInt32>, now: ContinuousClock.Instant) {
        for vmid in vmids { guests[vmid]?.expectChanges(now: now) }
    }

    /// Sets the containers whose interfaces are not polled, because the observer reports them.
    mutating func leave(_ containers: Set<UInt32>) {
        guard containers != seenContainers else { return }
        seenContainers = containers
        for (vmid, guest) in guests { guest.isSeenByHost = containers.contains(vmid) }
    }

    // MARK: Begin

    /// Whether a guest's entry has changed since it was last handled, and has to be read. Only its
    /// entry tells that a guest has left the scope.
    func isChange(_ item: ListDigest.Item, on node: String, in scope: CollectionScope) -> Bool {
        guests[item.vmid].map { $0.listDigest != item.value } ?? scope.contains(node)
    }

    /// Starts a collection from the cluster's list. `known` are the guests that are known to the
    /// cluster. `digest` is that of the list, to notice if the next one is the same.
    mutating func begin(
        _ depth: CollectionDepth, in scope: CollectionScope = .cluster, list: ResourceList,
        digest: ListDigest? = nil, known: [GuestID: GuestPlace], now: ContinuousClock.Instant
    ) {
        let known = known.filter { $0.key.site == site && scope.contains($0.value.node) }
        self.known = Dictionary(grouping: known.keys, by: \.vmid.number)
        beginCycle(depth, scope)
        followed = list.isComplete ? digest.map { ($0.value(in: scope), scope) } : nil
        if !list.isComplete {
            cycle.problems.insert(
                Problem(
                    .apiCallFailed, .api, "the cluster's list has items that are not guests"))
        }
        follow(list, now: now)
        if depth == .full { beginSurvey(MissingGuests(known: known, listed: list), now: now) }
        askAll(now: now)
        guard depth == .full else { return }
        // Requested polls have their own deadline, and cannot make a full collection late.
        let calls = queue.plainCalls.subtracting(requestedContainerCalls)
        survey?.calls = calls
    }

    /// Starts a collection of changes from a list whose digest is that of the last one. Returns
    /// `false` if it differs, so that the list has to be read.
    mutating func resume(
        _ digest: ListDigest, in scope: CollectionScope, now: ContinuousClock.Instant
    ) -> Bool {
        guard let followed, followed == (digest.value(in: scope), scope) else { return false }
        for item in digest.items {
            guard let guest = guests[item.vmid] else { continue }
            guard guest.goesOn(uptime: item.uptimeSeconds, now: now) else { return false }
        }
        proceed(.changes, in: scope, now: now)
        return true
    }

    /// Starts a collection without a list, of the guests that are known.
    mutating func proceed(
        _ depth: CollectionDepth, in scope: CollectionScope, now: ContinuousClock.Instant
    ) {
        beginCycle(depth, scope)
        touchUnread()
        askAll(now: now)
    }

    private mutating func beginCycle(_ depth: CollectionDepth, _ scope: CollectionScope) {
        if scope.includesHosts, !cycle.scope.includesHosts { doubtHosts() }
        // Answers that arrived since the last one finished are part of this one.
        cycle.depth = depth
        cycle.scope = scope
        cycle.failure = nil
    }

    /// Stops reporting hosts from earlier answers, since another leader may have had newer ones.
    private mutating func doubtHosts() {
        if survey?.hasStatus != true { status = nil }
        topology.outdatedNetworks = Set(topology.networks.keys.filter { !cycle.scope.contains($0) })
    }

    /// Queues the next call for each guest that is due.
    private mutating func askAll(now: ContinuousClock.Instant) {
        var due: [UInt32] = []
        for (vmid, guest) in guests where guest.isDue(now: now) {
            // Guests with calls in the queue are skipped: of 100,000 new ones, most wait there for
            // several collections, and their next calls follow from the answers.
            if guest.isUrgent || !queue.holdsCalls(about: vmid) { due.append(vmid) }
        }
        let first = requested.filter(Set(due).contains)
        for vmid in first + Set(due).subtracting(first).sorted() { ask(vmid, now: now) }
        cycle.total = queue.guestCount
    }

    /// Adds, updates and drops tracked guests to match the cluster's list.
    private mutating func follow(_ list: ResourceList, now: ContinuousClock.Instant) {
        let scope = cycle.scope
        let isFirst = guests.isEmpty
        for (vmid, guest) in guests {
            let place = list.entries[vmid]?.place ?? guest.entry.place
            let isListed = list.contains(vmid)
            if !isListed, list.isComplete, cycle.depth != .full { cycle.missesGuests = true }
            if !isListed || !scope.contains(place.node) { guests[vmid] = nil }
        }
        for (vmid, uptime) in list.uptimes {
            let known = guests[vmid]
            guard let entry = list.entries[vmid] ?? known?.entry, scope.contains(entry.place.node)
            else { continue }
            known?.update(entry, uptime: uptime, now: now)
            let guest =
                known ?? TrackedGuest(entry, uptime: uptime, now: now, isUrgent: !isFirst)
            guest.listDigest = list.digests[vmid]
            guest.isSeenByHost = seenContainers.contains(vmid)
            if known == nil { guests[vmid] = guest }
        }
        touchUnread()
    }

    /// Reports what the list says of a guest even while its configuration cannot be read.
    private mutating func touchUnread() {
        for (vmid, guest) in guests where guest.isReadAgain { cycle.touched.insert(vmid) }
    }

    /// Starts a full collection: queues the cluster-wide calls, and rereads the oldest
    /// configurations.
    private mutating func beginSurvey(_ departures: MissingGuests, now: ContinuousClock.Instant) {
        survey = Survey(departures: departures)
        for call: Call in [.clusterStatus, .vnets, .zones, .permissions] { queue.add(call) }
        for guest in guests.values { guest.recheckIfCrowded(now: now) }
        stretch = max(1, routineCalls / settings.maximumRoutineCalls)
        // The oldest share, so that a full round takes `configurationInterval` at most.
        let ratio = settings.collectInterval / (settings.configurationInterval * stretch)
        let due = Int((Double(guests.count) * min(1, max(0, ratio))).rounded(.up))
        let share = max(due, settings.minimumConfigurations)
        var read: [(at: ContinuousClock.Instant, place: GuestPlace)] = []
        for guest in guests.values where !guest.wantsConfiguration {
            if let readAt = guest.configurationReadAt { read.append((readAt, guest.entry.place)) }
        }
        read.sort { ($0.at, $0.place.vmid) < ($1.at, $1.place.vmid) }
        for (_, place) in read.prefix(share) where !health.isPaused(place.node, now: now) {
            queue.add(.configuration(place))
        }
    }

    /// The calls a second that guests would need if nothing happens, at the configured intervals.
    private var routineCalls: Double {
        let vm = Duration.seconds(2) / settings.agentInterval
        let container = Duration.seconds(1) / settings.containerInterval
        return guests.values.reduce(
            Double(guests.count) * (Duration.seconds(1) / settings.configurationInterval)
        ) { sum, guest in
            guard guest.entry.runState == .running else { return sum }
            return sum + (guest.entry.place.kind == .lxc ? container : vm)
        }
    }

    /// Queues the call that a guest's state requires.
    ///
    /// - Parameter mayRead: whether its configuration may be read too.
    mutating func ask(_ vmid: UInt32, now: ContinuousClock.Instant, mayRead: Bool = true) {
        guard let guest = guests[vmid], !health.isPaused(guest.entry.place.node, now: now) else {
            return
        }
        if guest.wantsConfiguration, mayRead {
            queue.add(.configuration(guest.entry.place), isUrgent: guest.isUrgent)
        } else if let poll = guest.duePoll(now: now) {
            if !isAsked(guest.entry.place) { queue.add(poll, isUrgent: guest.isUrgent) }
        } else {
            guests[vmid]?.rest()
        }
    }

    /// Whether a call for the guest's host name or configuration is waiting or under way.
    private func isAsked(_ place: GuestPlace) -> Bool {
        queue.contains(.agentHostName(place)) || queue.contains(.configuration(place))
    }

    // MARK: Finish

    /// Returns everything that has arrived since the last call.
    ///
    /// - Parameter isLate: the deadline has passed.
    /// - Parameter now: if given, new guests are left out until their addresses were asked for.
    ///   This is for callers that collect again soon.
    mutating func finish(
        isLate: Bool, leavingNewcomersAt now: ContinuousClock.Instant? = nil
    ) -> Collection {
        let builder = ReportBuilder(site: site, topology: topology, health: health)
        var collection = Collection()
        collection.hostList = status?.hostList
        if cycle.scope.includesHosts, let status {
            collection.hosts = topology.hosts(status)
            collection.partlySeenHosts = topology.partlySeenHosts(status)
        }
        let awaited: Set<UInt32> =
            now.map { now in cycle.touched.filter { guests[$0]?.isAwaited(now: now) ?? false } }
            ?? []
        cycle.touched.subtract(awaited)
        // In the order of their numbers, which is that of their ids.
        collection.reports = cycle.touched.sorted().compactMap { vmid in
            guests[vmid].flatMap(builder.report)
        }
        for vmid in collection.reports.map(\.guest.id.vmid.number) {
            guests[vmid]?.wasReported = true
            collection.pollTimes[vmid] = guests[vmid]?.polledAt
        }
        // Proxmox leaves out zones that the token may not see.
        let seesZones = permissions?.holds("SDN.Audit", on: "/sdn/zones") ?? true
        collection.sdnPublishing = seesZones ? topology.sdn.publishing : nil
        collection.gone = cycle.gone.sorted()
        collection.missesGuests = cycle.missesGuests
        for (node, error) in health.problems where concerns(node) {
            cycle.problems.insert(Problem(subject(ofNode: node), error))
        }
        if isLate { cycle.problems.insert(lateProblem) }
        endSurvey(isLate: isLate, &collection)
        collection.pendingGuests = queue.guestCount
        collection.awaitsGuests =
            queue.urgentCount > 0 || (requested + awaited).contains(where: queue.holdsCalls)
        if let soon = now?.advanced(by: Collection.outlook), queue.guestCount == 0 {
            collection.isIdle = !guests.values.contains { $0.isDue(now: soon) }
        }
        cycle.touched = awaited
        cycle.gone = []
        cycle.missesGuests = false
        cycle.problems = []
        return collection
    }

    private func tooManyAddresses(_ number: UInt32) -> Problem {
        .tooManyAddresses(VMID(number, at: site))
    }

    /// A node as the subject of a problem.
    func subject(ofNode node: String) -> Problem.Subject { .host("\(HostID(node, at: site))") }

    /// Whether a node's silence matters here. A node that left the cluster, or whose guests another
    /// agent reads by now, is not asked again, so its silence would never end.
    private func concerns(_ node: String) -> Bool {
        guard cycle.scope.includesHosts || cycle.scope.contains(node) else { return false }
        return status.map { $0.nodes[node] != nil } ?? true
    }

    /// Adds the problems to the result, and ends the full collection if it is done, late or failed.
    private mutating func endSurvey(isLate: Bool, _ collection: inout Collection) {
        survey?.problems.formUnion(cycle.problems)
        let touched = cycle.touched.filter { guests[$0]?.isCrowded == true }
        collection.problems = cycle.problems.union(touched.map(tooManyAddresses)).sorted()
        guard let survey, isLate || cycle.failure != nil || survey.calls.isEmpty else { return }
        collection.endsFullCollection = true
        if cycle.scope.includesHosts, cycle.failure == nil {
            collection.sdn = subnets.report(topology.sdn, seesAll: permissions?.seesSDN ?? false)
        }
        let crowded = guests.filter(\.value.isCrowded).keys.map(tooManyAddresses)
        let excess = collection.sdn?.layout?.exceedsLimit == true ? [Problem.tooManySubnets] : []
        collection.problems = survey.problems.union(crowded).union(excess).sorted()
        self.survey = nil
    }

    private var lateProblem: Problem {
        Problem(
            .apiCallFailed, .api,
            """
            \(queue.guestCount) guests were not read within \
            \(settings.cycleTimeout.components.seconds) s, and follow later
            """
        )
    }
}
