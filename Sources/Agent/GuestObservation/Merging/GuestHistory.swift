import HostNetwork
import Inventory

/// What Proxmox is doing with a guest.
enum GuestPhase: Hashable {
    /// The VM has started and its guest agent was not polled since, so earlier answers are stale.
    case starting
    case running, paused, stopped
    /// No source can tell.
    case unknown
    /// The guest is stopped, although a backup runs a process for it.
    case stoppedDuringBackup
    /// The guest's configuration is a stub, as while a restore replaces it.
    case restoring
    /// The guest runs on another host, or will in a moment.
    case migrating
    /// The guest was destroyed, and nothing but a stub has its VMID.
    case gone
}

/// The latest facts about one guest, with the history needed to decide its phase.
struct GuestHistory {
    struct APIReport {
        let report: GuestReport
        /// When the report was made, and when its addresses were read.
        let time: ContinuousClock.Instant
        let polledAt: ContinuousClock.Instant?
    }

    private(set) var host: HostGuest?
    private(set) var api: APIReport?
    private(set) var file: (guest: HostGuest, node: String)?
    /// When this host saw the guest start.
    private var startedAt: ContinuousClock.Instant?
    /// When its guest agent last answered, or may have.
    var agentSeenAt: ContinuousClock.Instant?
    /// Whether the guest was running when its current backup began. A backup in "stop" mode stops
    /// and restarts it.
    private(set) var ranBeforeBackup = false
    /// Whether, at the last merge, the cluster state and the facts agreed on the guest's node.
    var wasOnReportedNode = false
    /// No fact has come since the last report.
    var isMerged = false
    /// When the VM began to boot; `nil` if it does not run, or ran before it was first seen.
    private(set) var bootedAt: ContinuousClock.Instant?
    /// The guest appeared after this host had listed its guests.
    private let isNewOnHost: Bool

    init(isNewOnHost: Bool = false) { self.isNewOnHost = isNewOnHost }

    /// Returns the boot state to keep across a configuration reload; `nil` if no boot is under way
    /// or about to be recorded.
    func afterReload(at now: ContinuousClock.Instant) -> GuestHistory? {
        guard boot(at: now) != .finished || isNewOnHost && !isMerged else { return nil }
        var history = GuestHistory(isNewOnHost: isNewOnHost)
        history.startedAt = startedAt
        history.bootedAt = bootedAt
        return history
    }

    mutating func record(_ fact: GuestFact, at time: ContinuousClock.Instant) {
        isMerged = false
        switch fact {
        case .api(let report, let polledAt):
            api = APIReport(report: report, time: time, polledAt: polledAt)
            if report.addresses == .observed { agentSeenAt = polledAt ?? agentSeenAt }
        case .host(let guest):
            if guest.isRunning, host?.isRunning == false { startedAt = time }
            host = guest
        case .file(let guest, let node): file = (guest, node)
        case .departure:
            // Keep the configuration from the guest's new host, which may have been read before
            // this host reported the departure.
            let arrived = host == nil ? nil : file
            self = GuestHistory(isNewOnHost: true)
            file = arrived
        }
    }

    /// The API's report, with the run state and addresses unknown if they predate the last start.
    var currentAPIReport: GuestReport? {
        guard let api, let startedAt else { return api?.report }
        var report = api.report
        if api.time < startedAt { report.guest.runState = .unknown }
        if isStarting { report.addresses = .unknown(reason: .notAskedYet) }
        return report
    }

    private var isStarting: Bool {
        guard let startedAt, host?.kind == .qemu else { return false }
        return api?.polledAt.map { $0 < startedAt } ?? true
    }

    /// Records the boot time of a VM that has just started, and clears it when the VM stops.
    mutating func updateBootTime(
        of guest: Guest, after known: Guest?, on node: String, at now: ContinuousClock.Instant
    ) {
        if guest.runState == .stopped { bootedAt = nil }
        guard guest.kind == .qemu, guest.runState == .running else { return }
        // A VM that resumes from hibernation or from a snapshot with RAM does not boot.
        if known?.lock == "suspended" || known?.lock == "rollback" { return }
        if known.map({ $0.runState == .stopped }) ?? (isNewOnHost && guest.node == node) {
            bootedAt = now
        }
    }

    func boot(at now: ContinuousClock.Instant) -> AddressFacts.BootPhase {
        guard let end = bootedAt.map({ $0 + .seconds(AddressFacts.BootPhase.lengthSeconds) }) else {
            return .finished
        }
        if now < end { return .booting }
        // `justFinished` is brief, since what was captured during the boot may be lost later, for
        // example when the observer restarts.
        return startedAt != nil && now < end + .seconds(15) ? .justFinished : .finished
    }

    /// Decides what the guest's phase is.
    ///
    /// - Parameter report: the combined facts, before any correction for the phase.
    /// - Parameter known: the guest that the cluster has under the VMID.
    mutating func phase(of report: GuestReport, after known: Guest?, isGone: Bool) -> GuestPhase {
        let guest = report.guest
        if guest.isStub, guest.id.incarnation.isEmpty, let known, known.kind == guest.kind,
            known.isSettled, !known.isStub
        {
            return isGone ? .gone : .restoring
        }
        let before = known?.id == guest.id && !isGone ? known : nil
        let ran = before?.runState == .running || before?.runState == .paused
        ranBeforeBackup = guest.lock == "backup" && (ranBeforeBackup || ran)
        if guest.kind == .qemu, guest.runState != .unknown, guest.runState != .stopped {
            let isHeard = currentAPIReport?.addresses == .observed
            let isIdle = guest.lock == "backup" && before != nil && !ranBeforeBackup && !isHeard
            if isIdle || report.addresses == .unknown(reason: .prelaunch) && host == nil {
                return .stoppedDuringBackup
            }
        }
        if guest.kind == .qemu, guest.lock == "migrate", guest.runState == .stopped, ran {
            return .migrating
        }
        return switch guest.runState {
        case .running: isStarting ? .starting : .running
        case .paused: .paused
        case .stopped: .stopped
        case .unknown: .unknown
        }
    }
}

extension Guest {
    /// Its configuration has neither a name nor an interface.
    var isStub: Bool { name == nil && interfaces.isEmpty }
}
