import ClusterState
import Control
import ControlServing
import Imports
import Inventory
import Records
import StateStorage
import TerminalText
import Zones

/// Adds, imports and removes the operator's zones.
struct ZoneEditOperations: Sendable {
    let store: ControlStore
    let editor: Editor
    let newDomains: NewDomainCheck

    var routes: [Route] {
        [
            Route(ZoneAPI.importFile, importFile),
            Route(ZoneAPI.add, add),
            Route(ZoneAPI.remove, remove),
            Route(ZoneAPI.undo, undo),
        ]
    }

    func importFile(_ request: ZoneImportRequest) async throws(ControlError)
        -> RecordChangeAnswer
    {
        try await store.catchUp()
        let asked = try request.zone.map(Self.newZone)
        let ttlSeconds = await store.read { $0.settings.zones.times.fixed }
        let file = try ZoneFileContent(
            request.text, apex: asked, ttlSeconds: ttlSeconds, columns: request.columns)
        var answer = try await editor.run(request) { request, state throws(ControlError) in
            try ImportPlan(file, request, state).planned(file, request)
        }
        if !request.dryRun, answer.outcome != .refused { try await continueCopies(of: file) }
        answer.findings = answer.findings.map(file.report.placed)
        answer.tables = file.isList ? file.report.tables : nil
        return answer
    }

    /// Lets the zone replace the secondaries' copies that are no newer than an imported file.
    private func continueCopies(of file: ZoneFileContent) async throws(ControlError) {
        guard let serial = file.serial else { return }
        let range = ZoneLineage.SerialRange(first: nil, last: serial)
        let apex = file.apex
        let isNew = await store.read {
            $0.rules.knowsOwnCopies
                && $0.transferVerdicts.lineages[apex]?.continued.contains(range) != true
        }
        guard isNew else { return }
        let verdicts = TransferVerdicts(lineages: [apex: ZoneLineage(continued: [range])])
        try await store.propose([.settleTransfers(verdicts, isApproval: false)])
    }

    func add(_ request: ZoneAddRequest) async throws(ControlError) -> RecordChangeAnswer {
        try await newDomains.warning(about: request.zone) {
            () throws(ControlError) in
            try await editor.run(request, plan: Self.planAdd)
        }
    }

    private static func planAdd(_ request: ZoneAddRequest, _ state: ReplicatedState)
        throws(ControlError) -> PlannedEdit<RecordChangeAnswer>
    {
        let apex = try Self.newZone(request.zone)
        var zone = StaticZone(
            primary: try request.primary.map(Self.apex), contact: try request.contact.map(Self.apex)
        )
        guard state.zones.zones[apex] == nil else {
            throw .conflict(
                "there is a zone \(apex) already",
                remedy: "choose another name" + commandHint("; pipamctl zone list shows the zones"))
        }
        zone.endsAtSeconds = request.days.map { state.clockSeconds + UInt64($0) * 86_400 }
        let review = StaticReview([:], in: apex, scope: .init(newApex: apex), state)
        let zoneImport = ZoneImport(
            apex, sets: state.staticSets(movingTo: apex), zone: zone, base: state.staticVersion,
            takesNames: try review.takesNames(replace: request.replace, isDryRun: request.dryRun))
        return PlannedEdit(.importZone(zoneImport), review, zone: apex)
            .warning(review.warnings(replace: request.replace))
    }

    func remove(_ request: ZoneRemoveRequest) async throws(ControlError) -> RecordChangeAnswer {
        try await editor.run(request, plan: Self.planRemove)
    }

    private static func planRemove(_ request: ZoneRemoveRequest, _ state: ReplicatedState)
        throws(ControlError) -> PlannedEdit<RecordChangeAnswer>
    {
        // Unlike `apex`, this accepts a root zone, which an earlier version may have made.
        guard let apex = DomainName(request.zone) else { throw Self.noZone(request.zone) }
        try StaticReview.require(version: request.version, of: state)
        let sets = state.staticSets(in: apex)
        guard !sets.isEmpty || state.zones.statics.zones[apex] != nil else {
            throw .notFound(
                "\(apex) has no records of your own",
                remedy: """
                    to remove a zone that the settings declare, remove it there (dns.zones)
                    """)
        }
        guard sets.isEmpty || request.withRecords || request.dryRun else {
            throw .conflict(
                "\(apex) has \(Wording.count(sets.count, "record set")) of your own",
                remedy: commandHint("add --with-records to remove them too"))
        }
        let changes = sets.reduce(into: ZoneAudit.Changes()) { $0[$1.key] = .some(nil) }
        let scope = ZoneAudit.Scope(
            zone: apex,
            formerApex: state.zones.isStaticZone(apex) ? apex : nil)
        let removal = ZoneRemoval(
            apex, withRecords: request.withRecords || request.dryRun, base: state.staticVersion)
        let need = "\(apex) has records" + commandHint(", so the real run needs --with-records")
        return PlannedEdit(
            .removeZone(removal), StaticReview(changes, in: apex, scope: scope, state), zone: apex
        ).warning(sets.isEmpty || request.withRecords ? [] : [need])
    }

    func undo(_ request: ZoneUndoRequest) async throws(ControlError) -> RecordChangeAnswer {
        try await editor.run(request, plan: Self.planUndo)
    }

    private static func planUndo(_ request: ZoneUndoRequest, _ state: ReplicatedState)
        throws(ControlError) -> PlannedEdit<RecordChangeAnswer>
    {
        guard let apex = DomainName(request.zone) else { throw Self.noZone(request.zone) }
        try StaticReview.require(version: request.version, of: state)
        guard let plan = state.zoneUndoPlan(of: apex, takesNames: request.replace) else {
            throw ControlError(Refusal.nothingToUndo(apex))
        }
        // The request is repeated, or asks to redo what was not undone.
        if plan.isRedo != request.redo {
            let reason =
                !request.redo
                ? "the last change of \(apex) is undone already; --redo brings it back"
                : "the last change of \(apex) was not undone"
            let review = StaticReview([:], in: apex, scope: .init(), state)
            return PlannedEdit(nil, review, remarks: [RecordRemark(.warning, reason)])
        }
        let kept = plan.kept.map {
            "\($0)" + plan.remedy(for: $0, isUndone: !request.dryRun && !plan.isEmpty)
        }
        let remarks = (kept + plan.keptLeases.keptWarnings).map { RecordRemark(.warning, $0) }
        let review = StaticReview(plan.changes, in: apex, scope: plan.scope, state)
        if plan.isEmpty {
            return PlannedEdit(nil, review, remarks: remarks)
        }
        if !request.replace, let misled = MisdirectedName.first(in: plan, state) {
            throw ControlError(
                misled,
                remedy: "free that address first, or add --replace and then correct that record")
        }
        // Refuses if a guest would lose a name without `replace`.
        let takesNames = request.replace || plan.takesNamesBack
        _ = try review.takesNames(replace: takesNames, isDryRun: request.dryRun)
        let reversal = ZoneUndo(apex, version: plan.version, takesNames: request.replace)
        return PlannedEdit(
            .reverseZone(reversal), review, remarks: remarks, zone: apex, leases: plan.keyedSteps
        ).warning(review.warnings(replace: takesNames))
    }

    // MARK: Helpers

    /// Parses a network as people write it: "192.168.7" and "192.168.7.0" are 192.168.7.0/24.
    private static func network(_ text: String) -> CIDR? {
        let text = text.hasSuffix(".") ? String(text.dropLast()) : text
        if let network = CIDR(text) { return network }
        var parts = text.split(separator: ".", omittingEmptySubsequences: false)
        while parts.count > 1, parts.last == "0" { parts.removeLast() }
        guard parts.count > 1 || text.contains("."), parts.allSatisfy({ UInt8($0) != nil }) else {
            return nil
        }
        let zeros = Array(repeating: "0", count: max(0, 4 - parts.count))
        return CIDR("\((parts.map(String.init) + zeros).joined(separator: "."))/\(parts.count * 8)")
    }

    /// Parses the name of a new zone. For a network, the error names its reverse zone.
    private static func newZone(_ text: String) throws(ControlError) -> DomainName {
        if let network = network(text) {
            let zone = try? ReverseZone.covering([network], isClassless: false).first?.apex
            throw .invalid(
                "\(network) is a network, not a zone name",
                remedy: "its names are in a reverse zone, such as "
                    + "\(zone ?? DomainName(reverseOf: network.network))")
        }
        let name = try apex(text)
        // Names of classless reverse zones contain "/" (RFC 2317).
        let isName = name.labels.joined().allSatisfy { octet in
            octet.isLetterOrDigit || "-_/".utf8.contains(octet) || octet > 0x7F
        }
        guard isName else { throw noZone(text) }
        return name
    }

    private static func apex(_ text: String) throws(ControlError) -> DomainName {
        guard let name = DomainName(text), name != .root else { throw noZone(text) }
        return name
    }

    private static func noZone(_ text: String) -> ControlError {
        .invalid("\"\(text)\" is not a zone name", remedy: "give one such as example.com")
    }
}

extension ZoneUndoPlan {
    /// How to take a name that a guest keeps, as the end of a sentence; empty for other reasons.
    ///
    /// - Parameter isUndone: whether the rest is undone now, so that this undo cannot be repeated.
    fileprivate func remedy(for kept: Kept, isUndone: Bool) -> String {
        guard case .ofGuest = kept.reason else { return "" }
        guard isUndone, let set = formerSet(at: kept.key) else { return "; --replace takes it" }
        return "; to take it, add the record again with --replace: "
            + set.presentations.joined(separator: ", ")
    }
}
