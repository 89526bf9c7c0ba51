package import AgentStatus
import ClusterState
import Control
package import ControlServing
import Inventory
package import Logging
import Planning
package import Problems
package import StateStorage
import TerminalText
import Threads
import Zones

/// Records commands, problems and provider writes as events that clients can follow, and logs those
/// that may need the operator's attention.
package struct EventFeed: Sendable {
    /// Up to this many guests in one command get an event each; more share one.
    private static let namedGuests = 20

    /// The recorded events.
    package let events = EventBuffer()
    let logger: Logger

    /// Creates an empty feed that also writes events which may need attention to `logger`.
    package init(logger: Logger) {
        self.logger = logger
    }

    /// Records applied commands.
    package func record(_ commands: [StateStore.AppliedCommand]) {
        for command in commands {
            for (message, guest) in Self.sentences(command.body) {
                events.append(
                    Event(
                        time: command.timeSeconds, kind: .command,
                        message: "\(command.index): \(message)", guest: guest))
            }
            for change in command.changes {
                events.append(
                    Event(
                        time: command.timeSeconds, kind: .command,
                        message: "\(command.index): \(change.sentence)",
                        zone: change.apex.description))
            }
        }
    }

    /// Records problems that began or ended. Those of the brake, of providers and of removed
    /// hosts are logged too; the other parts log their own.
    package func record(_ changes: ProblemRegistry.Changes, of owner: ProblemRegistry.Owner) {
        let isLogged = { (problem: Problem) in
            [.zoneBrake, .removedHostBack].contains(problem.code)
                || owner == .leader && problem.code != .providerConflict
                    && problem.code != .zoneNotSigned
        }
        // Each refused update of a key can have another remedy.
        let isRepeat = { (problem: Problem, others: [Problem]) in
            problem.code == .updateRefused && others.contains { $0.keys == problem.keys }
        }
        for problem in changes.cleared where !isRepeat(problem, changes.raised) {
            append(problem, "over: \(problem.about): \(problem.message)", remedy: nil)
            guard isLogged(problem) else { continue }
            logger.notice("over: \(problem.message)", metadata: ["about": "\(problem.about)"])
        }
        for problem in changes.raised where !isRepeat(problem, changes.cleared) {
            append(problem, "\(problem.about): \(problem.message)", remedy: problem.remedy)
            guard isLogged(problem) else { continue }
            logger.warning(
                "\(problem.message)",
                metadata: [
                    "about": "\(problem.about)", "code": "\(problem.code)",
                    "remedy": "\(problem.remedy)",
                ])
        }
    }

    private func append(_ problem: Problem, _ message: String, remedy: String?) {
        let subject = ReportedProblem.Subject(problem.subject)
        events.append(
            Event(
                time: WallClock.nowSeconds(), kind: .problem, message: message, remedy: remedy,
                guest: subject.guest.map { VMID($0, key: subject.site) },
                provider: problem.code == .zoneBrake ? PlanQuery.ownProvider : subject.provider,
                zone: subject.zone, code: problem.code.name))
    }

    private static func sentences(_ body: Command.Body) -> [(String, guest: VMID?)] {
        switch body {
        case .found(let id, _): [("cluster \(id) founded", nil)]
        case .configure: [("settings changed", nil)]
        case .changeNetwork(let change): [("network \(change.name) changed", nil)]
        case .edit(let edit): sentences(edit)
        case .keyed(let change): [(sentence(change), nil)]
        case .reportHosts(let hosts): [("\(Wording.count(hosts.count, "host")) reported", nil)]
        case .reportGuests(let reports):
            each(reports.map(\.guest.id.vmid), "guest reported", "guests reported")
        case .reportGone(let ids):
            each(ids.map(\.vmid), "guest destroyed", "guests destroyed")
        case .advance: [("expired entries were handled", nil)]
        case .recordWrites(let report):
            [("up to date at \(report.provider): \(sets(report.done.count))", nil)]
        case .markPending(let provider, let keys):
            [("pending at \(provider): \(sets(keys.count))", nil)]
        case .approve(let provider, let zone): [("\(zone) at \(provider) approved", nil)]
        case .releaseBrake(.zones): [("the brake in our own zones released", nil)]
        case .releaseBrake(.provider(let name, let zone)):
            [("the brake for \(zone) at \(name) released", nil)]
        case .changeSDN: [("the networks or addresses of Proxmox's SDN changed", nil)]
        case .reportSDN(let sdn):
            [("Proxmox's SDN publishes itself: \(Wording.count(sdn.zones.count, "zone"))", nil)]
        case .pausePublishing(let isPaused):
            [(isPaused ? "publishing paused" : "publishing resumed", nil)]
        case .settleSettings(let version, let isApproved):
            [("settings \(version) \(isApproved ? "approved" : "withdrawn")", nil)]
        case .reportMember(let report): [("node \(report.node) reported", nil)]
        case .requestJoin(let request): [("\(request.name) asked to join", nil)]
        case .allowReplacement(let name): [("\(name) may be replaced", nil)]
        case .raiseLevel(let level): [("level \(level) reached", nil)]
        case .keepSecret(let offer): [("secret \(offer.id) made", nil)]
        case .shareSecret(let offer):
            [("secret \(offer.id) shared with \(Wording.count(offer.copies.count, "member"))", nil)]
        case .markGuestsPending(let server, let ids):
            [("pending at \(server): \(Wording.count(ids.count, "guest"))", nil)]
        case .recordGuests(let report):
            [("up to date at \(report.server): \(Wording.count(report.done.count, "guest"))", nil)]
        case .reportLinks(let links):
            [("\(links.node) reported \(Wording.count(links.links.count, "link"))", nil)]
        case .reportResolver(let passed): [("resolver \(passed.endpoint) passed", nil)]
        case .reportDevices(let report) where !report.silent.isEmpty:
            [("\(Wording.count(report.silent.count, "sighting")) ended in \(report.pool)", nil)]
        case .reportDevices(let report):
            [("\(Wording.count(report.devices.count, "device")) seen in \(report.pool)", nil)]
        case .keepMarks(let provider, let marks):
            [("marks kept for \(provider): \(sets(marks.count))", nil)]
        case .forgetProvider(let name): [("nothing of pipam's is left at \(name)", nil)]
        case .provisionRecord, .reserveAddress, .freeAddress, .allocate:
            [(body.provisioningText, nil)]
        case .claim(let request):
            [("\(request.holder) asked for an address of \(request.pool)", nil)]
        case .settleClaim(let settlement):
            [(sentence(settlement), nil)]
        case .editRecords, .stageRecords, .importZone, .removeZone, .reverseZone, .signZone,
            .publishZone, .unsignZone, .settleTransfers:
            [(body.zoneText, nil)]
        case .hideGuest(let hiding):
            [(hiding.isHidden ? "guest hidden" : "guest shown again", hiding.guest.vmid)]
        case .restoreState, .stageBackup: [("a part of a backup restored", nil)]
        case .adopt(.request): [("a host asked for the leader's state", nil)]
        case .adopt(.finish): [("every host has the leader's state", nil)]
        case .restoreBackup: [("a backup restored", nil)]
        case .addSite, .changeSite: body.siteEvent.map { [("\($0.subject) \($0.what)", nil)] } ?? []
        case .turnClockBack: [("the cluster's time set back", nil)]
        }
    }

    private static func sentence(_ settlement: ClaimAction) -> String {
        let verb = settlement.action == .confirm ? "confirmed" : "gave up"
        return "\(settlement.key) \(verb) its address of \(settlement.pool)"
    }

    private static func sentences(_ edit: Edit) -> [(String, guest: VMID?)] {
        switch edit {
        case .guest(let edit): [("guest changed by the operator", edit.guest.vmid)]
        case .entries(let edit):
            [("\(Wording.count(edit.changes.count, "entry", "entries")) changed", nil)]
        case .mute(let all):
            [(all.contains(where: \.isMuted) ? "problem muted" : "problem unmuted", nil)]
        case .resolver(let edit): [("\(edit.subject) changed", nil)]
        case .move(let move): [("guest moved from \(move.source)", move.target.vmid)]
        case .undo: [("a change undone", nil)]
        case .forget(let ids): each(ids.map(\.vmid), "guest forgotten", "guests forgotten")
        }
    }

    private static func sentence(_ change: UpdateKeyChange) -> String {
        if case .update = change { return "update with key \(change.keyName)" }
        return "key \(change.keyName) changed"
    }

    private static func sets(_ count: Int) -> String { Wording.count(count, "record set") }

    private static func each(
        _ vmids: [VMID], _ one: String, _ many: String
    ) -> [(String, guest: VMID?)] {
        vmids.count > namedGuests
            ? [("\(vmids.count) \(many)", nil)] : vmids.map { ("\(one)", $0) }
    }
}

extension ZoneChange {
    /// The change in words.
    fileprivate var sentence: String {
        switch self {
        case .replaced(_, let sets): "zone replaced, \(Wording.count(sets.count, "record set"))"
        case .updated(let difference):
            "zone changed: \(Wording.count(difference.changed.count - 1, "set")) written, "
                + "\(difference.removed.count) removed"
        case .drafted(let difference):
            "zone changed: \(Wording.count(difference.changed.count, "set")) to be signed, "
                + "\(difference.removed.count) removed"
        case .signed(let difference):
            "zone signed: \(Wording.count(difference.changed.count - 1, "set")) written, "
                + "\(difference.removed.count) removed"
        case .removed: "zone removed"
        }
    }
}

// MARK: - Providers

extension EventFeed {
    /// Records a provider's plans and writes, and logs the conflicts that are new since `before`.
    package func record(_ report: PublishingReport, newConflicts: [ProviderStatus.NamedEntry]) {
        for zone in report.zones { record(zone, provider: report.provider) }
        log(newConflicts, at: report.provider)
    }

    private func record(_ zone: PublishingReport.ZoneReport, provider: String) {
        guard zone.stepCount + zone.heldCount + zone.conflictCount > 0 else { return }
        append(
            .plan,
            "\(Wording.count(zone.stepCount, "step")), \(zone.heldCount) held back, "
                + "\(zone.conflictCount) in conflict",
            provider, zone.zone)
        guard zone.written > 0 else { return }
        let word = zone.objects == nil ? "record set" : "object"
        append(.write, "\(Wording.count(zone.written, word)) written", provider, zone.zone)
        logger.info(
            "provider written",
            metadata: [
                "provider": "\(provider)", "zone": "\(zone.zone)", "sets": "\(zone.written)",
            ])
        for step in zone.objects?.done ?? [] {
            guard let reason = step.reasonToKeep else { continue }
            logger.notice("\(step.object) stays in use at \(provider), since \(reason)")
        }
    }

    /// Logs each new conflict at a provider; the registry has only one problem for all of them.
    private func log(_ conflicts: [ProviderStatus.NamedEntry], at provider: String) {
        for entry in conflicts {
            logger.warning(
                "not written: \(entry.open.reason)",
                metadata: ["provider": "\(provider)", "set": "\(entry.description)"])
        }
    }

    private func append(_ kind: Event.Kind, _ message: String, _ provider: String, _ zone: String) {
        events.append(
            Event(
                time: WallClock.nowSeconds(), kind: kind, message: message, provider: provider,
                zone: zone))
    }
}

extension Command.Body {
    /// Describes commands about static records, zones and signing.
    fileprivate var zoneText: String {
        switch self {
        case .editRecords(let edit) where edit.changes.isEmpty && !edit.keyed.isEmpty:
            "records of keys removed"
        case .editRecords(let edit):
            "static records: \(Wording.count(edit.changes.count, "set")) changed"
        case .stageRecords(_, let sets):
            "\(Wording.count(sets.count, "record set")) of an import received"
        case .importZone(let zoneImport): "\(zoneImport.apex) imported"
        case .removeZone(let removal): "static records of \(removal.apex) removed"
        case .reverseZone(let reversal): "the last change of \(reversal.apex) undone"
        case .signZone(let order): "keys and policy of \(order.apex) set"
        case .publishZone(let publication):
            "\(publication.apex) signed at serial \(publication.serial)"
        case .unsignZone(let apex, _): "\(apex) is no longer signed"
        case .settleTransfers(let verdicts, let isApproval):
            (isApproval ? "secondaries may copy " : "secondaries asked for their copies of ")
                + Wording.count(verdicts.byZone.count + verdicts.lineages.count, "zone")
        default: ""
        }
    }

    /// Describes commands about provisioned hosts and allocations.
    fileprivate var provisioningText: String {
        switch self {
        case .provisionRecord(let provision):
            "\(provision.requester) \(provision.data == nil ? "removed" : "made") \(provision.key)"
        case .reserveAddress(let reservation, _):
            "\(reservation.address) reserved for \(reservation.key)"
        case .freeAddress(let end): "reservations of \(end.pool) ended"
        case .allocate(.begin(let allocation)):
            "\(allocation.server) is asked for an address of \(allocation.pool)"
        case .allocate(.keep(_, let made, let request)):
            "\(made.address) made for \(request.key)"
        case .allocate(.end(let numbers)):
            "claims ended: \(Wording.count(numbers.count, "address")) to remove at IPAM servers"
        case .allocate(.forget(let numbers)):
            "claims ended: \(Wording.count(numbers.count, "address")) gone from IPAM servers"
        default: ""
        }
    }
}
