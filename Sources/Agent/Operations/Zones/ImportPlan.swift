import ClusterState
import Control
import Imports
import Inventory
import Records
import Zones

/// The changes that a zone file would cause.
struct ImportPlan: Sendable {
    /// The size of one log entry of an import; larger imports are split into parts.
    private static let portionOctets = 512 << 10

    private let review: StaticReview
    private let remarks: [RecordRemark]
    /// The outcome if no command is needed; otherwise `nil`.
    private let outcome: EditReport.Outcome?

    private let apex: DomainName
    private let sets: [RecordSetKey: RecordSet]
    /// The changes to the records of the update key that takes over the file's DHCP leases.
    private let keyed: [DynamicRecordStep]
    private let version: UInt64
    /// The new properties of the zone; `nil` if they do not change.
    private let zone: StaticZone?
    /// The single changes, if they fit in one command.
    private let edit: RecordEdit?
    /// The file's serial, if it is later than ours: secondaries of the former server may have the
    /// zone at this serial already.
    private let laterSerial: SerialNumber?

    /// Compares a file with the zone's static records. Throws if the import is not possible.
    init(
        _ file: ZoneFileContent, _ request: ZoneImportRequest, _ state: ReplicatedState
    ) throws(ControlError) {
        version = state.staticVersion
        try StaticReview.require(version: request.version, of: state)
        apex = file.apex
        guard apex != .root else {
            throw .invalid(
                "the file's zone would be the root zone: its SOA record has no name",
                remedy: "name the zone with --zone")
        }
        let isNew = state.zones.zones[apex] == nil
        let isConfigured = !isNew && !state.zones.isStaticZone(apex)
        var selection = ImportSelection(file, request, state)
        if request.merge { selection.keepPresentRecords(file, state) }
        let leases = try selection.settleLeases(file, key: request.key, state)
        let own = selection.leaveOutCopies(
            among: leases?.rest ?? Array(selection.sets.values), file, state.zones)
        sets = selection.sets
        keyed = leases?.steps.keyed ?? []
        selection.warnOfCopies(among: own, state.zones)
        remarks =
            Self.remarks(file, isNew: isNew, isConfigured: isConfigured)
            + file.malformedRecords(newTo: state.zones) + selection.remarks
        // A file with errors may lack records, so none is removed because of it.
        let isBroken = remarks.contains { $0.severity == .error }
        let changes = isBroken ? [:] : state.difference(of: own, in: apex)
        let scope = ZoneAudit.Scope(
            zone: apex, newApex: isNew ? apex : nil)
        review = StaticReview(changes, in: apex, scope: scope, state)
        let made = isNew && file.isList ? StaticZone() : nil
        let keepsZone = isConfigured || request.merge && !isNew
        let zone = keepsZone ? nil : file.zone ?? made
        self.zone = zone == state.zones.statics.zones[apex] ? nil : zone
        let isPlain = self.zone == nil && leases?.steps.isEmpty ?? true
        edit = isPlain ? Self.edit(review.changes, in: apex, request, state) : nil
        laterSerial = file.serial(laterThanIn: state.zones)
        let isRefused = isBroken || !review.errors.isEmpty
        outcome = isRefused ? .refused : review.isEmpty && isPlain ? .unchanged : nil
    }

    private static func remarks(
        _ file: ZoneFileContent, isNew: Bool, isConfigured: Bool
    ) -> [RecordRemark] {
        var remarks = file.remarks
        if isNew, file.zone == nil, !file.isList, !file.isBroken {
            remarks.append(
                RecordRemark(
                    .error,
                    "\(file.apex) is new here and the file has no SOA record for it; "
                        + "make it first: pipamctl zone add \(file.apex)"))
        }
        if isConfigured, file.zone != nil {
            remarks.append(
                RecordRemark(
                    .warning,
                    """
                    the SOA record is left out: \(file.apex) is declared in the settings, and \
                    keeps its own
                    """))
        }
        return remarks
    }

    // MARK: Commands

    func planned(_ file: ZoneFileContent, _ request: ZoneImportRequest) throws(ControlError)
        -> PlannedEdit<RecordChangeAnswer>
    {
        var commands: [Command.Body] = []
        if outcome == nil {
            let takesNames = try review.takesNames(
                replace: request.replace, isDryRun: request.dryRun)
            commands = self.commands(for: file, key: request.key, takesNames: takesNames)
        }
        var planned = PlannedEdit(
            commands.popLast(), review, remarks: remarks, lines: file.lines, zone: apex,
            leases: keyed)
        if let laterSerial, outcome != .refused {
            commands.insert(.restoreState(Restoration(serials: [apex: laterSerial])), at: 0)
        }
        planned.preparations = commands
        planned.otherwise = outcome ?? .unchanged
        return planned.warning(outcome == nil ? review.warnings(replace: request.replace) : [])
    }

    /// The commands, in order: one edit if the changes are few, and otherwise the whole zone in
    /// parts, which take effect with the last command.
    private func commands(for file: ZoneFileContent, key: String?, takesNames: Bool) -> [Command
        .Body]
    {
        if let edit { return [.editRecords(edit)] }
        let portions = Self.portions(Array(self.sets.values))
        let last = { (sets: [RecordSet], stage: UInt64?) in
            var whole = ZoneImport(
                apex, sets: sets, stage: stage, zone: zone, serial: file.serial,
                base: version, takesNames: takesNames)
            whole.leaseKey = key
            return Command.Body.importZone(whole)
        }
        guard portions.count > 1 else { return [last(portions.first ?? [], nil)] }
        let number = UInt64.random(in: 1...UInt64.max)
        return portions.map { .stageRecords(number, $0) } + [last([], number)]
    }

    /// The changes as a single edit; `nil` if they do not fit in one command.
    private static func edit(
        _ changes: ZoneAudit.Changes, in apex: DomainName, _ request: ZoneImportRequest,
        _ state: ReplicatedState
    ) -> RecordEdit? {
        let octets = changes.reduce(0) { $0 + $1.key.proposalOctets($1.value) }
        guard octets <= portionOctets else { return nil }
        let list = changes.keys.sorted().map { key in
            let note = state.staticNote(of: state.zones.place(of: key, in: apex))
            return RecordEdit.Change(
                key, changes[key] ?? nil, comment: note?.comment ?? "",
                expecting: note.map { .version($0.version) } ?? .absent)
        }
        let takesNames = request.replace || request.dryRun
        return RecordEdit(list, takesNames: takesNames, in: apex, isImport: true)
    }

    private static func portions(_ sets: [RecordSet]) -> [[RecordSet]] {
        var portions: [[RecordSet]] = []
        var portion: [RecordSet] = []
        var octets = 0
        for set in sets.inCanonicalOrder {
            let size = set.key.proposalOctets(set)
            if octets + size > portionOctets, !portion.isEmpty {
                portions.append(portion)
                portion = []
                octets = 0
            }
            portion.append(set)
            octets += size
        }
        return portion.isEmpty ? portions : portions + [portion]
    }
}

extension RecordSetKey {
    /// An upper limit for the record set's size in a command.
    fileprivate func proposalOctets(_ set: RecordSet?) -> Int {
        // Names are sent as text, with up to four octets for each octet; a comment may be added.
        300 + 4 * owner.wire.count + (set?.data ?? []).reduce(0) { $0 + $1.count + 8 }
    }
}
