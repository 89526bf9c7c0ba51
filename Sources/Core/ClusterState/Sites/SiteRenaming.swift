import ClusterMessages
import Inventory
import Problems

/// Gives a site another name in the records of a snapshot. Every message with a `site` has its line
/// here; `SiteRenamingTests` finds one that is missing.
struct SiteRenaming {
    let old: SiteID
    let new: SiteID

    func apply(to record: inout SnapshotRecord) {
        var message = MessageSnapshotRecord()
        message.record = record
        switch record {
        case .header: rename(&message.header)
        case .site: rename(&message.site.name)
        case .member: rename(&message.member.site)
        case .pendingJoin: rename(&message.pendingJoin.request.site)
        case .proposals: each(&message.proposals.entries) { each(&$0.outcomes, rename) }
        case .guest: rename(&message.guest)
        case .claim: rename(&message.claim)
        case .endedClaim: rename(&message.endedClaim)
        case .guestLedger:
            each(&message.guestLedger.owed) {
                rename(&$0.guest.site)
                if $0.hasPredecessor { rename(&$0.predecessor.site) }
            }
        case .hostLinks: rename(&message.hostLinks.site)
        case .networkDevices:
            each(&message.networkDevices.devices) { if $0.hasPort { rename(&$0.port.site) } }
        case .revision: each(&message.revision.steps, rename)
        default: return
        }
        record = message.record ?? record
    }

    private func rename(_ site: inout String) {
        if site == old.name { site = new.name }
    }

    private func rename(_ header: inout MessageSnapshotHeader) {
        rename(&header.homeSite)
        if header.hasFirstSite { rename(&header.firstSite) }
        each(&header.settings.sites) { rename(&$0.site) }
        if header.hasPendingSettings {
            each(&header.pendingSettings.settings.sites) { rename(&$0.site) }
        }
        each(&header.hosts) { rename(&$0.site) }
        each(&header.orphanedAliases) { rename(&$0.site) }
        each(&header.mutes, rename)
        each(&header.replaceable) { text in
            let host = HostID(text, usual: .lone)
            if host.site == old { text = "\(HostID(host.name, at: new))" }
        }
    }

    private func rename(_ entry: inout MessageGuestEntry) {
        rename(&entry.guest.key.site)
        if entry.hasMovedTo { rename(&entry.movedTo.site) }
        if entry.hasArrivesFrom { rename(&entry.arrivesFrom.site) }
    }

    private func rename(_ key: inout MessageProblemKey) {
        key = ProblemKey(key).renamingSite(old, to: new).message
    }

    private func rename(_ claim: inout MessageClaim) {
        rename(&claim.site)
        if claim.hasGuest { rename(&claim.guest.site) }
    }

    private func rename(_ outcome: inout MessageOutcome) {
        switch outcome.outcome {
        case .claimed: rename(&outcome.claimed)
        case .refused(let refusal):
            if case .inUseByVmid = refusal.value { rename(&outcome.refused.site) }
        default: break
        }
    }

    private func rename(_ step: inout MessageRevision.Step) {
        switch step.step {
        case .overrides: rename(&step.overrides.guest.site)
        case .hiding: rename(&step.hiding.guest.site)
        case .move:
            rename(&step.move.source.site)
            rename(&step.move.target.site)
        case .muting:
            rename(&step.muting.key)
            if step.muting.hasGuest { rename(&step.muting.guest.site) }
        default: break
        }
    }

    private func each<Item>(_ items: inout [Item], _ change: (inout Item) -> Void) {
        for place in items.indices { change(&items[place]) }
    }
}
