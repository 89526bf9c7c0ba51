import ClusterState
import Control
import Inventory
import Records
import StateStorage
import Zones

/// The effects of a change of static records, before it is made.
struct StaticReview {
    let errors: [RecordFinding]
    let warnings: [RecordFinding]
    /// The VMIDs of the guests that would lose names, sorted.
    let guests: [VMID]
    /// The record sets that would take these names; empty if a new zone would.
    let taken: [RecordSetKey]
    /// The changes, without those that are in place already.
    let changes: ZoneAudit.Changes

    private let zoneChange: RecordChangeAnswer.ZoneChange?
    private let apex: DomainName
    private let version: UInt64
    private let differences: [RecordDifference]
    /// Warnings of removed sets that are in no zone now, and so in no list of published changes.
    private let unpublishedRemovals: [RecordRemark]
    private let counts: (added: Int, changed: Int, removed: Int)

    /// Audits the changes against the state, and finds the guests that would lose names.
    /// - Parameter scope: the zones that the change is about.
    init(
        _ changes: ZoneAudit.Changes, in apex: DomainName,
        scope: ZoneAudit.Scope = ZoneAudit.Scope(), _ state: ReplicatedState
    ) {
        let zones = state.zones
        let current = { (key: RecordSetKey) in zones.statics[zones.place(of: key, in: scope.zone)]
        }
        let real = changes.filter { current($0.key) != $0.value }
        let audit = ZoneAudit(real, in: zones, scope: scope)
        errors = audit.errors()
        warnings = audit.warnings()
        var displaced = Set(state.displacedGuests(by: real, in: scope.zone))
        taken =
            displaced.isEmpty
            ? []
            : real.keys.sorted().filter { key in
                !state.displacedGuests(by: [key: real[key] ?? nil], in: scope.zone).isEmpty
            }
        if let newApex = scope.newApex {
            displaced.formUnion(state.displacedGuests(byZone: newApex))
        }
        guests = displaced.map(\.vmid).sorted()
        zoneChange = scope.newApex != nil ? .added : scope.formerApex != nil ? .removed : nil
        self.changes = real
        self.apex = apex
        version = state.staticVersion
        counts = (
            real.count { $0.value != nil && current($0.key) == nil },
            real.count { $0.value != nil && current($0.key) != nil },
            real.count { $0.value == nil }
        )
        unpublishedRemovals = real.filter {
            $0.value == nil && scope.newApex != nil && !zones.holds($0.key.owner)
        }
        .keys.sorted().prefix(RecordChangeAnswer.listed).map { key in
            let data = current(key)?.presentations.joined(separator: ", ") ?? ""
            return RecordRemark(.warning, "\(key) \(data) has waited for this zone, and is removed")
        }
        differences = Array(real.keys).inCanonicalOrder.prefix(RecordChangeAnswer.listed).map {
            key in
            let wanted = real[key] ?? nil
            return RecordDifference(
                name: key.owner.description, type: key.type.description, ttl: wanted?.ttlSeconds,
                from: current(key)?.presentations ?? [], to: wanted?.presentations ?? [])
        }
    }

    /// The change has no effect on the records.
    var isEmpty: Bool { changes.isEmpty }

    /// Warns about data with an address where a host name belongs, which no program can use.
    private func addressesForNames(_ line: (RecordSetKey) -> Int?) -> [RecordRemark] {
        differences.compactMap { difference in
            guard let owner = DomainName(difference.name),
                let type = RecordType(mnemonic: difference.type),
                let set = changes[RecordSetKey(owner: owner, type: type)] ?? nil
            else { return nil }
            let targets = set.data.lazy.compactMap { type.target(of: $0) }
            guard let address = targets.compactMap(IPv4Address.init(writtenAs:)).first else {
                return nil
            }
            return RecordRemark(
                .warning, line: line(set.key),
                "\(set.key): \(address) is an address; the name of a host belongs there")
        }
    }

    /// The API's answer, with the differences, errors and warnings of the review.
    /// - Parameter remarks: remarks besides the findings of the review.
    /// - Parameter line: the line in the file where a record set begins.
    func answer(
        _ outcome: RecordChangeAnswer.Outcome, index: UInt64, remarks: [RecordRemark] = [],
        line: (RecordSetKey) -> Int? = { _ in nil }
    ) -> RecordChangeAnswer {
        let found =
            errors.map { error in
                let advice = error.advice.map { "; \($0)" } ?? ""
                return RecordRemark(.error, line: line(error.key), error.description + advice)
            }
            + warnings.map { RecordRemark(.warning, line: line($0.key), $0.description) }
        let all = remarks + found + unpublishedRemovals + addressesForNames(line)
        var answer = RecordChangeAnswer(
            index: index, zone: apex.description, outcome: outcome, version: version,
            added: counts.added, changed: counts.changed, removed: counts.removed,
            differences: outcome == .unchanged ? [] : differences,
            findings: all.filter { $0.severity == .error }
                + all.filter { $0.severity == .warning },
            guests: guests)
        if outcome == .done || outcome == .shown { answer.zoneChange = zoneChange }
        return answer
    }
}

extension IPv4Address {
    /// The address at the beginning of a name; `nil` for reverse names.
    fileprivate init?(writtenAs name: DomainName) {
        guard !name.isAtOrBelow(.inAddrArpa), name.labelCount >= 4 else { return nil }
        self.init(
            name.labels.prefix(4).map { String(decoding: $0, as: UTF8.self) }.joined(separator: ".")
        )
    }
}

extension StaticReview {
    /// Throws if the static records have changed since the version that a request names.
    static func require(version: UInt64?, of state: ReplicatedState) throws(ControlError) {
        guard let version, version != state.staticVersion else { return }
        throw .conflict(
            "the records have changed in the meantime, to version \(state.staticVersion)",
            remedy: commandHint("review the changes again with --dry-run"))
    }

    /// The warning of a dry run whose real run `takesNames` would refuse.
    func warnings(replace: Bool) -> [String] {
        replace || guests.isEmpty
            ? [] : ["guests have these names" + commandHint(", so the real run needs --replace")]
    }

    /// Whether the command is to take names from guests. A dry run shows that they would lose them;
    /// otherwise it throws unless the request says `replace`.
    func takesNames(replace: Bool, isDryRun: Bool) throws(ControlError) -> Bool {
        if replace || isDryRun { return true }
        if guests.isEmpty { return false }
        let sets = taken.isEmpty ? "" : " (\(taken.sample(10)))"
        throw .conflict(
            "guests have these names: \(guests.sample(10))\(sets)",
            remedy: commandHint("use --replace to override the guest's record"))
    }
}
