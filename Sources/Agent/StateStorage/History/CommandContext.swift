import ClusterState
import Inventory
import Records
import Zones

/// The parts of the state that a command may change, from before it is applied. Single record sets
/// are missing, since a change of them includes the former content.
struct CommandContext: Sendable {
    /// A guest's name, host and addresses at one moment.
    struct Past: Sendable {
        let node: String
        let name: String?
        let isGone: Bool
        /// Empty for a destroyed guest.
        let addresses: Set<ScopedAddress>
        /// The guest's aliases: those that the operator has set, and those in its notes.
        let aliases: [String]

        init(_ entry: GuestEntry) {
            node = entry.guest.node
            name = entry.guest.name
            isGone = entry.goneAtSeconds != nil
            addresses = isGone ? [] : entry.usedAddresses
            aliases = entry.guest.overrides.aliases + entry.guest.settings.aliases
        }
    }

    /// All zones, if the command derives them again; otherwise `nil`.
    private(set) var zones: [DomainName: Zone]?
    /// The settings, if the command may replace them; otherwise `nil`.
    private(set) var settings: ClusterSettings?
    /// The guests that the command is about.
    private(set) var guests: [GuestID: Past] = [:]
    /// The VMIDs of the affected guests, keyed by their DNS names and their addresses' reverse
    /// names.
    private(set) var owners: [DomainName: VMID] = [:]
    /// The DNSSEC keys of the zone that the command is about.
    private(set) var keys: [ZoneKey] = []
    /// The claim that the command's key had before.
    private(set) var claim: Claim?
    /// What is kept without being published, if the command may change that.
    private(set) var unpublished: UnpublishedState?
    /// For a dynamic update: its key's record sets that another owner keeps from being published,
    /// as text.
    private(set) var covered: [RecordSetKey: [String]] = [:]

    init(_ command: Command, in state: ReplicatedState) {
        switch command.body {
        case .changeNetwork, .edit(.undo), .keyed(.add), .keyed(.setRights), .keyed(.remove):
            unpublished = UnpublishedState(state)
        case .editRecords(let edit) where !edit.keyed.isEmpty: unpublished = UnpublishedState(state)
        case .importZone, .reverseZone: unpublished = UnpublishedState(state)
        default: break
        }
        switch command.body {
        case .configure, .settleSettings, .restoreBackup, .changeNetwork, .edit(.undo):
            settings = state.settings
            zones = state.zones.zones
        case .edit(.entries(let edit)) where !edit.networks.isEmpty: settings = state.settings
        case .importZone, .removeZone, .reverseZone, .reportHosts, .raiseLevel:
            zones = state.zones.zones
        case .reportGuests(let reports):
            // A report about a new guest with the same VMID ends the former one.
            capture(
                reports.compactMap { state.guest(numbered: $0.guest.id.vmid)?.guest.id }, in: state)
        case .edit(.guest(let edit)): capture([edit.guest], in: state)
        case .edit(.move(let move)): capture([move.source], in: state)
        case .reportGone(let ids), .edit(.forget(let ids)): capture(ids, in: state)
        case .keyed(.update(let update)): covered = update.coveredSets(in: state)
        case .hideGuest(let hiding): capture([hiding.guest], in: state)
        case .advance: capture(state.guestsDue(bySeconds: command.timeSeconds), in: state)
        case .signZone(let order): keys = state.zones.signed[order.apex]?.keys ?? []
        case .unsignZone(let apex, _): keys = state.zones.signed[apex]?.keys ?? []
        case .claim(let request), .allocate(.keep(_, _, let request)):
            claim = state.claim(of: request.key, in: request.pool)
        case .settleClaim(let settlement):
            claim = state.claim(of: settlement.key, in: settlement.pool)
        case .found, .recordWrites, .markPending, .reportSDN, .approve, .releaseBrake,
            .pausePublishing,
            .changeSDN,
            .reportMember, .requestJoin, .allowReplacement, .editRecords, .stageRecords,
            .publishZone, .keepSecret, .shareSecret, .markGuestsPending, .recordGuests,
            .restoreState,
            .reportDevices, .reportResolver, .settleTransfers,
            .reportLinks, .keepMarks, .forgetProvider, .provisionRecord, .reserveAddress,
            .freeAddress, .allocate, .stageBackup, .edit(.entries), .edit(.mute),
            .edit(.resolver), .turnClockBack, .keyed, .adopt, .addSite, .changeSite:
            break
        }
    }

    /// Captures the current data and DNS names of these guests.
    private mutating func capture(_ ids: [GuestID], in state: ReplicatedState) {
        for id in ids {
            guard let entry = state.guests[id] else { continue }
            guests[id] = Past(entry)
            for name in entry.nameStamps.keys { owners[name] = id.vmid }
            for address in entry.addressStamps.keys {
                if let owner = state.zones.pointerOwner(of: address.address) {
                    owners[owner] = id.vmid
                }
            }
        }
    }
}
