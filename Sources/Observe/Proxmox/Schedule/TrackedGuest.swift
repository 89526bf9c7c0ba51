import Inventory
import ProxmoxGuests

/// What is kept of a guest between two collections.
///
///     entry changes ---------> configuration wanted --read--> known
///     starts, moves, is due -> poll due --asked--> observation, next poll later
///     stops -----------------> nothing observed, no poll
///
/// This is a class, since each collection asks something of 100,000 guests, and copying everything
/// that is kept would cost a hundred times as much as the answer.
final class TrackedGuest {
    /// The guest's entry in the cluster's resource list.
    private(set) var entry: ResourceEntry
    /// The digest of its entry in the list; `nil` if the list was parsed as a whole.
    var listDigest: UInt64?
    /// The configuration as last read; `nil` before that.
    private(set) var configuration: GuestConfiguration?
    /// When the configuration was last read.
    private(set) var configurationReadAt: ContinuousClock.Instant?
    /// Whether the configuration has to be read, because the guest is new or has changed.
    private(set) var wantsConfiguration = true
    /// The configuration lacks the name that it had before. This counts only if the next collection
    /// finds it so too: the file may have been read while the guest was renamed.
    private(set) var isNameInDoubt = false
    /// Whether the guest changed recently, so that its calls go before routine ones.
    private(set) var isUrgent: Bool
    /// The interfaces since the guest was started; `nil` if they were not asked for yet.
    private(set) var observation: Observation?
    /// When `observation` was made.
    private(set) var polledAt: ContinuousClock.Instant?
    /// The guest has more addresses than are kept for one guest.
    private(set) var isCrowded = false
    /// The guest answered, and has an address or no interface that could have one.
    private(set) var isSettled = false
    /// The host name inside the guest, as last reported by its agent.
    var hostName: String?
    /// A collection has reported it.
    var wasReported = false
    /// A container whose interfaces the observer reports, so that they are not asked for.
    var isSeenByHost = false
    /// Somebody waits for its interfaces, so they are asked for even if no poll is due.
    var isPollRequested = false

    /// The seconds since its start as last listed, and when that was.
    private var uptime: Int
    private var listedAt: ContinuousClock.Instant
    private var pollDue: ContinuousClock.Instant?
    private var pace = PollPace()
    /// Since when it has been known to have its present lock.
    private var lockedSince: ContinuousClock.Instant?
    /// Whether the guest changed after its configuration was requested, so the answer may be stale.
    private var isBehind = false

    /// How long the agent of a locked guest is not asked.
    private static let lockTimeout = Duration.seconds(30)
    /// How long a new guest is not reported while nothing but its existence is known.
    private static let firstPollTimeout = Duration.seconds(60)
    /// How long a guest may take to start and get an address.
    private static let startSeconds = 300

    /// The guest was started recently and has only link-local addresses, or none. Its former
    /// addresses are not gone but will come.
    var isStarting: Bool { !isSettled && max(listedAt, polledAt ?? listedAt) < endOfStart }

    /// When its time to start is over. The list may not be read again for many minutes.
    private var endOfStart: ContinuousClock.Instant {
        listedAt + .seconds(Self.startSeconds - min(max(uptime, 0), Self.startSeconds))
    }

    init(
        _ entry: ResourceEntry, uptime: Int, now: ContinuousClock.Instant, isUrgent: Bool = false
    ) {
        self.entry = entry
        self.uptime = uptime
        listedAt = now
        self.isUrgent = isUrgent
        pollDue = entry.runState == .running ? now : nil
        lockedSince = entry.lock == nil ? nil : now
        if isUrgent, uptime < Self.startSeconds { pace.stir(at: now) }
    }

    /// Updates it from the cluster's list: another entry, or a shorter time since its start.
    func update(
        _ listed: ResourceEntry, uptime newUptime: Int, now: ContinuousClock.Instant
    ) {
        let new = listed.completed(from: entry)
        let isRestarted = new.runState == .running && newUptime < uptime
        let hasMoved = new.place != entry.place
        let isStarted = new.runState == .running && entry.runState == .stopped
        if new != entry || isRestarted {
            wantsConfiguration = true
            isBehind = true
            isUrgent = true
        }
        if new.lock != entry.lock { lockedSince = new.lock == nil ? nil : now }
        entry = new
        // A node that has been silent lists no uptime.
        if new.runState != .unknown { record(uptime: newUptime, now: now) }
        if isStarted || isRestarted || new.runState == .stopped { observation = nil }
        if new.runState == .stopped {
            pollDue = nil
            isCrowded = false
        }
        if new.runState == .running, isStarted || isRestarted || hasMoved || pollDue == nil {
            pollDue = now
            pace.stir(at: now)
        }
    }

    /// Updates the uptime of a guest whose entry has not changed. Returns `false` if the guest was
    /// started anew; `update` handles that.
    func goesOn(uptime newUptime: Int, now: ContinuousClock.Instant) -> Bool {
        guard entry.runState != .unknown else { return true }
        guard entry.runState != .running || newUptime >= uptime else { return false }
        record(uptime: newUptime, now: now)
        return true
    }

    private func record(uptime newUptime: Int, now: ContinuousClock.Instant) {
        uptime = newUptime
        listedAt = now
    }

    /// Something happened to it that the list does not show, such as an interface that was plugged
    /// in: read its configuration, and ask for its interfaces several times in any case.
    func expectChanges(now: ContinuousClock.Instant) {
        wantsConfiguration = true
        isBehind = true
        isUrgent = true
        pace.followUp(from: now)
        if entry.runState == .running { pollDue = now }
    }

    // MARK: Configuration

    /// Notes that a request for the configuration starts, which covers all changes so far.
    func beginReading() { isBehind = false }

    /// Stores a newly read configuration, and schedules a poll if its NICs or agent setting
    /// changed.
    func record(_ new: GuestConfiguration, now: ContinuousClock.Instant) {
        if let configuration, configuration.incarnation != new.incarnation {
            // Another guest has the VMID now, so nothing that was read of the former one holds.
            self.configuration = nil
            observation = nil
            hostName = nil
        }
        // If interfaces changed or the agent was switched on, the addresses inside may change too.
        let isRelevant =
            new.interfaces != configuration?.interfaces
            || new.isAgentEnabled != configuration?.isAgentEnabled
        if isRelevant, entry.runState == .running {
            pollDue = now
            if configuration != nil { pace.stir(at: now) }
        }
        isNameInDoubt = !isNameInDoubt && new.name == nil && configuration?.name != nil
        configuration = isNameInDoubt ? new.named(configuration?.name) : new
        confirmConfiguration(now: now)
    }

    /// The configuration has not changed since it was last read.
    func confirmConfiguration(now: ContinuousClock.Instant) {
        configurationReadAt = now
        wantsConfiguration = isBehind || isNameInDoubt
    }

    // MARK: Interfaces

    /// Clears the guest's urgency, once no urgent call is left.
    func rest() { isUrgent = false }

    /// Schedules a poll of a guest with too many addresses, to see whether it has fewer again.
    func recheckIfCrowded(now: ContinuousClock.Instant) {
        if isCrowded, entry.runState == .running { pollDue = now }
    }

    /// Its configuration was read, and has to be read again.
    var isReadAgain: Bool { wantsConfiguration && configurationReadAt != nil }

    /// Whether its first report can wait for its interfaces, since its configuration has no
    /// address. Reporting each new guest twice would double the work for a large cluster at first.
    func isAwaited(now: ContinuousClock.Instant) -> Bool {
        guard !wasReported, observation == nil, entry.runState == .running, let configuration,
            let configurationReadAt, configurationReadAt + Self.firstPollTimeout > now,
            entry.place.kind == .lxc || mayAskAgent(now: now)
        else { return false }
        return configuration.interfaces.allSatisfy(\.addresses.isEmpty)
    }

    /// Whether there may be a call to make now.
    func isDue(now: ContinuousClock.Instant) -> Bool {
        if wantsConfiguration { return true }
        guard isPollDue(now: now) else { return false }
        return entry.place.kind == .lxc ? !isSeenByHost : mayAskAgent(now: now)
    }

    private func isPollDue(now: ContinuousClock.Instant) -> Bool {
        entry.runState == .running && (isPollRequested || pollDue.map { $0 <= now } ?? false)
    }

    /// Whether the API is the source of the addresses inside the guest, as far as is known.
    var isPolled: Bool {
        guard entry.runState == .running else { return false }
        return entry.place.kind == .lxc ? !isSeenByHost : configuration?.isAgentEnabled != false
    }

    /// Whether its last poll failed.
    var isSilent: Bool { if case .unknown? = observation { true } else { false } }

    /// Whether the guest agent is enabled and the guest not recently locked. During a lock Proxmox
    /// may be using the agent, which serves one client at a time: a backup begins by freezing file
    /// systems. The wait is limited, since a failed task leaves its lock for ever.
    private func mayAskAgent(now: ContinuousClock.Instant) -> Bool {
        configuration?.isAgentEnabled == true
            && lockedSince.map { now >= $0 + Self.lockTimeout } ?? true
    }

    /// The call for its interfaces, if one is due; `nil` if none is, or if no agent can answer.
    func duePoll(now: ContinuousClock.Instant) -> Call? {
        guard configuration != nil, !wantsConfiguration || isNameInDoubt, isPollDue(now: now)
        else { return nil }
        switch entry.place.kind {
        case .lxc: return isSeenByHost ? nil : .containerInterfaces(entry.place)
        case .qemu: return mayAskAgent(now: now) ? .agentInterfaces(entry.place) : nil
        }
    }

    /// Stores the answer, and decides when to ask again.
    ///
    /// - Parameter stretch: the factor for the interval.
    func record(
        _ new: Observation, now: ContinuousClock.Instant, settings: ProxmoxSettings,
        stretch: Double, random: Double
    ) {
        observation = new
        polledAt = now
        isPollRequested = false
        isCrowded = false
        isSettled = false
        var answer: PollPace.Answer?
        if case .interfaces(let all) = new {
            let seen = all.withoutTemporaryAddresses(isWindows: configuration?.isWindows ?? false)
            let own = configuration?.interfaces ?? []
            let origin: GuestAddress.Origin = entry.place.kind == .lxc ? .host : .agent
            let matched = AddressMatch.match(seen, to: own, origin: origin)
            observation = .interfaces(seen)
            isCrowded = matched.isCrowded
            isSettled =
                own.allSatisfy { $0.mac == nil } || AddressMatch.isSettled(matched.interfaces)
            answer = PollPace.Answer(matched.interfaces, isSettled: isSettled)
        }
        if isSettled { isUrgent = false }
        let interval =
            entry.place.kind == .lxc ? settings.containerInterval : settings.agentInterval
        pollDue =
            now
            + pace.pause(
                after: answer, at: now, interval: interval, stretch: stretch, settings,
                random: random)
        if answer != nil, isStarting { pollDue = pollDue.map { min($0, endOfStart) } }
    }
}
