import ClusterMembership
import ClusterState
import Inventory
import Problems
import StateStorage

/// The difference between merged reports and the state, as commands.
struct ProposedChanges: Sendable {
    /// The most guests in one proposal: with more, readers of the state would wait too long.
    private static let guestsPerBatch = 64
    /// The most guests in one proposal while most are new. Each proposal waits for the disk, and
    /// nobody is waiting to read while 100,000 guests are added.
    private static let newGuestsPerBatch = 256

    /// The commands to propose, in this order. Each portion fits an entry of the log.
    let batches: [[Command.Body]]
    /// Guests that are new or have changed.
    let changed: [GuestID]
    /// Guests that were destroyed, with their names.
    let gone: [(id: GuestID, name: String?)]
    /// Reports that are too large for an entry of the log and are left out.
    let problems: [Problem]

    /// Compares the reports with the state, and packs the differences into batches of commands.
    ///
    /// - Parameter findings: for the guests that are gone, and for what is not about guests.
    /// - Parameter assignment: which guests this node reports.
    /// - Parameter routingDomains: those of the configuration.
    init(
        _ reports: [GuestReport], beside findings: Observations, assignment: WatchAssignment,
        at site: SiteID = .lone, routingDomains: [String: RoutingDomain] = [:],
        state: borrowing ReplicatedState
    ) {
        let guests = state.guests
        var pieces: [Command.Body] = []
        if assignment.isLeader, !findings.hosts.isEmpty, state.isChange(findings.hosts, at: site) {
            pieces.append(.reportHosts(findings.hosts))
        }
        if assignment.isLeader, let publishing = findings.sdnPublishing,
            publishing != state.sdn.publishing(at: site)
        {
            pieces.append(.reportSDN(publishing))
        }
        if let report = findings.sdn {
            pieces += state.sdn.changes(
                by: report, at: site, routingDomains: routingDomains
            )
            .map(Command.Body.changeSDN)
        }
        if var links = findings.links {
            // The state does not store that.
            links.exceedsLimit = false
            if state.isChange(links, at: site) { pieces.append(.reportLinks(links)) }
        }
        pieces += reports.filter { state.isChange($0) }.map { .reportGuests([$0]) }
        gone = findings.gone.filter { guests[$0]?.goneAtSeconds == nil }
            .map { ($0, guests[$0]?.guest.name) }
        pieces += gone.map { .reportGone([$0.id]) }
        let sized = pieces.map { SizedCommand($0, covering: assignment.covered) }
        let fitting = sized.filter(\.fits)
        problems = sized.filter { !$0.fits }.map(\.problem)
        changed = fitting.compactMap(\.guest)
        let isNew = changed.count { guests[$0] == nil } * 2 > changed.count
        batches = EntryPacking.portions(
            of: fitting, upTo: isNew ? Self.newGuestsPerBatch : Self.guestsPerBatch, size: \.octets
        )
        .map { $0.map(\.body).joined }
    }
}

/// A single command with its encoded size, for packing into log entries.
private struct SizedCommand {
    let body: Command.Body
    /// The size of its command.
    let octets: Int

    init(_ body: Command.Body, covering covered: [String]) {
        self.body = body
        octets = Command(body, atSeconds: .max, covering: covered).encodedOctets
    }

    var fits: Bool { octets <= StateStore.maximumOctets }

    /// The guest that a report is about; `nil` for other commands.
    var guest: GuestID? {
        guard case .reportGuests(let reports) = body else { return nil }
        return reports.first?.guest.id
    }

    /// The problem to report if it does not fit.
    var problem: Problem {
        let size = "\(octets >> 10) KiB"
        let most = "\(StateStore.maximumOctets >> 10) KiB"
        guard let guest else {
            return Problem(
                .guestTooLarge, .api,
                """
                the list of hosts or of Proxmox's own zones takes \(size), more than the limit of \
                \(most) for one change; it stays as it was
                """,
                remedies: ["see which host has so many addresses"])
        }
        return Problem(
            .guestTooLarge, .guest(guest.vmid),
            """
            the data of \(guest: guest.vmid) takes \(size), more than the limit of \(most) for one \
            change; its records stay as they were
            """
        )
    }
}

extension [Command.Body] {
    /// Joins all reports into one command, and all guests that are gone into another. Both come
    /// after the other commands.
    fileprivate var joined: [Command.Body] {
        var others: [Command.Body] = []
        var reports: [GuestReport] = []
        var gone: [GuestID] = []
        for body in self {
            switch body {
            case .reportGuests(let more): reports += more
            case .reportGone(let more): gone += more
            default: others.append(body)
            }
        }
        if !reports.isEmpty { others.append(.reportGuests(reports)) }
        if !gone.isEmpty { others.append(.reportGone(gone)) }
        return others
    }
}
