package import ClusterState
import Inventory
package import Records
import Zones

/// An applied command with everything that the history says about it. It shares no storage with the
/// state, which keeps changing.
package struct AppliedStep: Sendable {
    /// One record set before and after.
    struct SetChange: Sendable {
        let key: RecordSetKey
        let zone: DomainName
        let former: RecordSet?
        let present: RecordSet?
        let guest: VMID?
        /// For a PTR record, the address that it belongs to.
        let address: IPAddress?
    }

    /// How many record sets of one command the history lists; of others it only has the number.
    private static let setLimit = 10_000

    let index: UInt64
    let command: Command
    package let outcome: Outcome
    /// The name of the member that proposed it.
    let node: String
    let context: CommandContext
    private(set) var sets: [SetChange] = []
    /// How many changed record sets beyond `setLimit` are counted but not listed.
    package private(set) var furtherSets = 0
    /// Zones that the command added or removed.
    private(set) var newZones: [DomainName] = []
    private(set) var lostZones: [DomainName] = []
    /// Zones whose SOA record changed in more than its serial.
    private(set) var authorities:
        [(apex: DomainName, former: Zone.Authority, present: Zone.Authority)] = []
    /// The settings after the command, if it replaced them.
    private(set) var settings: ClusterSettings?
    /// Claims that the command ended.
    private(set) var expiredClaims: [Claim] = []
    /// Devices that the command recorded or forgot.
    private(set) var devices: [DeviceTable.Change] = []
    /// What an edit of the operator's did.
    private(set) var editSteps: [EditStep] = []
    /// The update keys, their unpublished records and the settings that await approval, after the
    /// command; `nil` for commands that are not checked for such changes.
    private(set) var unpublished: UnpublishedState?
    /// The sets of an update that are kept but not published, in words.
    private(set) var covered: [RecordSetKey: [String]] = [:]
    /// The names of the guests that an edit changed, keyed by VMID.
    private(set) var editedGuestNames: [VMID: String] = [:]
    /// The guests that were reported, after the command.
    private(set) var guests: [GuestID: CommandContext.Past] = [:]

    init(
        _ step: Applied.Step, _ context: CommandContext, index: UInt64, node: String,
        in state: ReplicatedState
    ) {
        self.index = index
        self.node = node
        self.context = context
        command = step.command
        outcome = step.outcome
        if context.settings != nil { settings = state.settings }
        if case .advance = command.body { expiredClaims = state.claimStore.lastExpired }
        switch command.body {
        case .advance, .reportDevices:
            devices = state.deviceStore.devices.changes.filter { !state.isGuestNIC($0.mac) }
        default: break
        }
        editSteps = state.lastSteps
        switch command.body {
        case .editRecords(let edit) where edit.isImport: break
        case .editRecords, .hideGuest:
            if let revision = state.revisions.last, revision.index == index {
                editSteps = revision.steps
            }
        default: break
        }
        unpublished = context.unpublished.map { UnpublishedState(state, since: $0) }
        covered = update?.coveredSets(in: state) ?? [:]
        for id in editSteps.compactMap(\.editedGuest) {
            editedGuestNames[id.vmid] = state.guests[id]?.guest.name
        }
        if case .reportGuests(let reports) = command.body {
            for id in reports.map(\.guest.id) + context.guests.keys {
                guests[id] = state.guests[id].map(CommandContext.Past.init)
            }
        }
        for change in step.changes where change.apex != state.zones.catalog {
            record(change, in: state)
        }
        recordUnseenSets(in: state)
    }

    /// Adds the changes of own records that no zone shows: those that outlasted their zone, and TXT
    /// values that a key holds too.
    private mutating func recordUnseenSets(in state: ReplicatedState) {
        guard !editSteps.isEmpty, lostZones.isEmpty else { return }
        let zones = state.zones
        let seen = Set(sets.map(\.key))
        for case .record(let place, let from, let to) in editSteps {
            let key = place.key
            if !zones.holds(key.owner) {
                add(key, from?.set, to?.set, in: .root, state)
            } else if key.type == .txt, !seen.contains(key), !zones.provisioned.keyed[key].isEmpty {
                add(key, from?.set, to?.set, in: zones.apex(of: key.owner) ?? .root, state)
            }
        }
    }

    /// The record sets that left the zones, as far as the history lists them.
    package var removedSets: [RecordSetKey] { sets.filter { $0.present == nil }.map(\.key) }

    /// The addresses that entries have moved away from.
    package var vacatedAddresses: [VacatedAddress] { VacatedAddress.all(after: editSteps) }

    /// Applies a command to a copy of the state, outside the log.
    package init(trying command: Command, on state: inout ReplicatedState) {
        let context = CommandContext(command, in: state)
        let trial = state.dryRun(command)
        state = trial.state
        self.init(trial.step, context, index: state.index, node: "", in: state)
    }

    private mutating func record(_ change: ZoneChange, in state: ReplicatedState) {
        switch change {
        case .updated(let difference), .drafted(let difference):
            let former = Dictionary(
                difference.former.map { ($0.key, $0) }, uniquingKeysWith: { first, _ in first })
            for set in difference.changed {
                add(set.key, former[set.key], set, in: change.apex, state)
            }
            for key in difference.removed { add(key, former[key], nil, in: change.apex, state) }
        case .replaced(let apex, _), .removed(let apex):
            // Without former zones, no record changed: the zone is only served signed, or not.
            guard let zones = context.zones else { return }
            compare(apex, zones[apex], state.zones.zones[apex], state)
        // The signed records are in the history already, from when they changed.
        case .signed: break
        }
    }

    private mutating func compare(
        _ apex: DomainName, _ former: Zone?, _ present: Zone?, _ state: ReplicatedState
    ) {
        if former == nil { newZones.append(apex) }
        if present == nil { lostZones.append(apex) }
        if let former, let present, former.authority.phrases != present.authority.phrases {
            authorities.append((apex, former.authority, present.authority))
        }
        let keys = present?.keys(differentFrom: former) ?? former?.keys(differentFrom: nil) ?? []
        for key in keys { add(key, former?.set(key), present?.set(key), in: apex, state) }
    }

    private mutating func add(
        _ key: RecordSetKey, _ former: RecordSet?, _ present: RecordSet?, in apex: DomainName,
        _ state: ReplicatedState
    ) {
        guard key.type != .soa, former != present else { return }
        if update?.isPassing(key, in: state) == true { return }
        guard sets.count < Self.setLimit else {
            furtherSets += 1
            return
        }
        let guest = context.owners[key.owner] ?? state.zones.occupants(of: key.owner).min()?.vmid
        let isGuests = RecordType.published.contains(key.type)
        sets.append(
            SetChange(
                key: key, zone: apex, former: former?.unsigned, present: present?.unsigned,
                guest: isGuests ? guest : nil, address: state.zones.address(ofPointer: key.owner)))
    }
}
