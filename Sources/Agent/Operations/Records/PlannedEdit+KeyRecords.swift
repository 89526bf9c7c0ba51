import ClusterState
import Control
import Inventory
import Problems
import Records
import StateStorage
import Zones

extension PlannedEdit<RecordChangeAnswer> {
    /// Plans the removal of a key's records, by name or by age. Throws if the name has none.
    init(
        _ request: RecordRemoveRequest, of keyName: String, nowSeconds: UInt64,
        _ state: ReplicatedState
    ) throws(ControlError) {
        guard state.updateKeys[keyName] != nil else {
            throw ControlError(Refusal.unknownKey(name: keyName))
        }
        var removal = DynamicRecordRemoval(keyName: keyName)
        if !request.name.isEmpty {
            try removal.select(request, in: state)
        } else if let zone = request.zone {
            removal.zone = try RecordName("@", type: nil, in: zone, state).name
        }
        removal.untilSeconds = request.olderThan.map { nowSeconds - min($0, nowSeconds) }
        let review = StaticReview([:], in: removal.zone, state)
        self = PlannedEdit(nil, review).removing(
            removal.steps(in: state).isEmpty ? [] : [removal], of: keyName)
    }

    /// This edit of static records, extended to also remove records written with update keys.
    ///
    /// - Parameter keyName: the key that the request names, if any.
    func removing(_ removals: [DynamicRecordRemoval], of keyName: String? = nil) -> Self {
        var edit = RecordEdit([])
        if case .editRecords(let own)? = command { edit = own }
        edit.keyed = removals
        return PlannedEdit(command: removals.isEmpty ? command : .editRecords(edit)) {
            result, state in
            var answer = self.answer(result, state)
            answer.key = keyName
            guard !removals.isEmpty else { return answer }
            let index = result.outcome == .shown ? state.index : result.index
            answer.add(state.revisions.last { $0.index == index }?.steps.keyed ?? [])
            answer.findings += removals.compactMap { $0.leftMark(in: state) }
            return answer
        }
    }
}

extension RecordChangeAnswer {
    /// Adds changes of records written with update keys to the answer's counts and differences.
    mutating func add(_ steps: [DynamicRecordStep]) {
        added += steps.count { $0.former == nil }
        changed += steps.count { $0.former != nil && $0.new != nil }
        removed += steps.count { $0.new == nil }
        differences += steps.prefix(Self.listed - differences.count).map {
            RecordDifference(
                name: "\($0.key.owner)", type: "\($0.key.type)", ttl: $0.new?.records.ttlSeconds,
                from: $0.former?.records.presentations ?? [],
                to: $0.new?.records.presentations ?? [])
        }
    }
}

extension DynamicRecordRemoval {
    /// Narrows it to the request's name, type and data. Throws if the key has no such record.
    fileprivate mutating func select(_ request: RecordRemoveRequest, in state: ReplicatedState)
        throws(ControlError)
    {
        let place = try RecordName(
            request.name, type: request.type, in: request.zone, isRemoval: true, state)
        let isWhole = request.type == nil && request.data.isEmpty
        names = isWhole ? [place.name] : []
        zone = place.apex
        if !isWhole { records = try request.selected(at: place, in: state)[keyName] ?? [] }
        guard isWhole ? steps(in: state).isEmpty : records.isEmpty else { return }
        throw .notFound(
            "key \(keyName) has no such record at \(place.name)",
            remedy: commandHint(
                "pipamctl record list --name \(place.name.shellWord) shows what there is"))
    }

    /// Warns if only a DHCP lease's ownership record (such as DHCID) remains, which still keeps
    /// other devices from the name.
    fileprivate func leftMark(in state: ReplicatedState) -> RecordRemark? {
        guard let name = records.first?.key.owner, !name.isReverse else { return nil }
        let left = state.zones.provisioned.keyed.sets(at: name, of: keyName).map(\.records)
        guard left.count == 1, left[0].isLeaseMark else { return nil }
        return RecordRemark(
            .warning,
            "\(left[0].key) stays, and keeps other devices from the name"
                + commandHint(
                    "; pipamctl record remove \(name.shellWord) --key \(keyName) removes it"))
    }

    /// Parses items of the form "KEY NAME TYPE DATA" into one removal for each update key. Throws
    /// if a record does not exist.
    static func listed(_ items: [String], in state: ReplicatedState) throws(ControlError) -> [Self]
    {
        var removals: [String: Self] = [:]
        for item in items {
            let words = item.split(separator: " ", maxSplits: 3).map(String.init)
            let name = words.count == 4 ? DomainName(words[1]) : nil
            let sets = name.map { state.zones.provisioned.keyed.sets(at: $0, of: words[0]) } ?? []
            guard let name,
                let set = sets.map(\.records).first(where: { "\($0.key.type)" == words[2] }),
                let place = set.presentations.firstIndex(of: words[3])
            else {
                throw .notFound(
                    "\"\(item)\" is not a key with one of its records, so nothing was removed",
                    remedy: "choose the records again")
            }
            var removal = removals.removeValue(forKey: words[0]) ?? Self(keyName: words[0])
            if set.isLeasePart, sets.contains(where: \.records.isLeaseMark) {
                removal.names.insert(name)
            } else {
                removal.records.append(
                    RecordSet(
                        owner: name, type: set.key.type, ttlSeconds: 0, data: [set.data[place]]))
            }
            removals[words[0]] = removal
        }
        return removals.values.sorted { $0.keyName < $1.keyName }
    }
}

extension RecordRemoveRequest {
    /// The records of keys that the request's type and data select, keyed by the key's name.
    fileprivate func selected(at place: RecordName, in state: ReplicatedState)
        throws(ControlError) -> [String: [RecordSet]]
    {
        let type = try type.map(RecordType.checked)
        var found: [String: [RecordSet]] = [:]
        for keyed in state.zones.provisioned.keyed.byName[place.name] ?? [] {
            let set = keyed.records
            guard (type ?? set.key.type) == set.key.type else { continue }
            if data.isEmpty {
                found[keyed.keyName, default: []].append(set)
            } else if let one = try RecordOperations.record(of: self, in: set, of: place.apex) {
                found[keyed.keyName, default: []].append(
                    RecordSet(owner: place.name, type: set.key.type, ttlSeconds: 0, data: [one]))
            }
        }
        return found
    }

    /// Throws, with the command that is needed, if the request selects records of a key.
    func refuseKeyRecords(at place: RecordName, in state: ReplicatedState) throws(ControlError) {
        let keys = try selected(at: place, in: state).keys.sorted()
        guard !keys.isEmpty else { return }
        let words = ["\(place.name)"] + [type].compactMap(\.self) + data
        let command = "pipamctl record remove " + words.map(\.shellWord).joined(separator: " ")
        throw .notFound(
            "there is no such record of your own at \(place.name); it belongs to key "
                + keys.joined(separator: " and key "),
            remedy: "run " + keys.map { "\(command) --key \($0)" }.joined(separator: ", and "))
    }
}
