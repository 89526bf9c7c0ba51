import ClusterState
import Control
import ControlServing
import Imports
import Inventory
import Records
import StateStorage
import Zones

/// Adds, replaces and removes single static records.
struct RecordOperations: Sendable {
    let editor: Editor

    var routes: [Route] {
        [
            Route(RecordAPI.add, add),
            Route(RecordAPI.set, set),
            Route(RecordAPI.remove, remove),
        ]
    }

    func add(_ request: RecordAddRequest) async throws(ControlError) -> RecordChangeAnswer {
        try await editor.run(request) { request, state throws(ControlError) in
            try Self.plan(request, replacing: .nothing, state)
        }
    }

    func set(_ request: RecordAddRequest) async throws(ControlError) -> RecordChangeAnswer {
        try await editor.run(request) { request, state throws(ControlError) in
            try Self.plan(request, replacing: request.old.map { .record($0) } ?? .all, state)
        }
    }

    func remove(_ request: RecordRemoveRequest) async throws(ControlError) -> RecordChangeAnswer {
        if let key = request.key, !request.isList {
            let now = editor.store.clock()
            return try await editor.run(request) { request, state throws(ControlError) in
                try PlannedEdit(request, of: key, nowSeconds: now, state)
            }
        }
        if !request.isList { return try await editor.run(request, plan: Self.plan) }
        var bare = RecordRemoveRequest(name: "", dryRun: request.dryRun)
        bare.records = request.records
        bare.keyRecords = request.keyRecords
        bare.seen = request.seen
        guard request == bare else {
            throw .invalid("records goes only with dry_run", remedy: "leave the other fields out")
        }
        return try await editor.run(request) { request, state throws(ControlError) in
            try PlannedEdit(removing: request.records, isDryRun: request.dryRun, state)
                .removing(try DynamicRecordRemoval.listed(request.keyRecords, in: state))
        }
    }

    private static func plan(
        _ request: RecordAddRequest, replacing replaced: ReplacedRecords,
        _ state: ReplicatedState
    ) throws(ControlError) -> PlannedEdit<RecordChangeAnswer> {
        try ControlError.refusePlaceholder(request.name, as: "name")
        let name = try RecordName(
            request.name, type: request.type, in: request.zone, state)
        guard let type = RecordType(mnemonic: request.type) else {
            throw .invalid(
                "\(request.type) is not a record type that is known here",
                remedy: remedy(forType: request.type))
        }
        let key = RecordSetKey(owner: name.name, type: type)
        let place = state.zones.place(of: key, in: name.outer)
        let words = RecordWords(request.data, of: key)
        try words.checkMeaning()
        let data = try words.data(in: place.outer ?? name.apex)
        if type.target(of: data) != nil, let last = request.data.last?.split(separator: " ").last {
            try ControlError.refusePlaceholder(String(last), as: "target")
        }
        if let fault = type.fault(in: data), !state.zones.stores(data, at: key) {
            throw .invalid("\(key): \(fault.reason)", remedy: fault.remedy)
        }
        let former = state.zones.statics[place]
        let note = state.staticNote(of: place)
        let set = RecordSet(
            owner: key.owner, type: type,
            ttlSeconds: request.ttl ?? former?.ttlSeconds ?? state.settings.zones.times.fixed,
            data: try replaced.rest(
                of: former?.data ?? [], at: key, in: place.outer ?? name.apex, new: data) + [data])
        let change = RecordEdit.Change(
            key, set, comment: request.comment ?? note?.comment ?? "",
            expecting: expectation(request, note))
        // A CNAME stands alone: it takes the place of all other types, and they take its place.
        let rivals = state.zones.staticSets(at: name.name, in: name.outer).filter { other in
            (other.key.type == .cname) != (type == .cname)
        }
        let removed = try removals(
            RecordRemoveRequest(name: request.name), request.replace ? rivals : [], in: name, state)
        return try PlannedEdit(
            RecordEdit(removed + [change], takesNames: request.replace, in: name.outer),
            in: place.outer ?? name.apex, isDryRun: request.dryRun, state
        ).warning(request.literalWarnings)
    }

    /// The remedy for an unknown type, which may be a TTL or class copied from a zone file.
    private static func remedy(forType text: String) -> String {
        if WrittenNumber.seconds(text, limit: .max) != nil {
            return commandHint("give the TTL with --ttl \(text)")
        }
        return text.uppercased() == "IN"
            ? "leave it out: every record is of class IN"
            : "give one such as MX, or TYPE65280 with data such as \\# 1 00"
    }

    private static func plan(
        _ request: RecordRemoveRequest, _ state: ReplicatedState
    ) throws(ControlError) -> PlannedEdit<RecordChangeAnswer> {
        let name = try RecordName(
            request.name, type: request.type, in: request.zone, isRemoval: true, state)
        let type = try request.type.map(RecordType.checked)
        let sets = state.zones.staticSets(at: name.name, in: name.outer).filter { set in
            type == nil || set.key.type == type
        }
        let changes = try removals(request, sets, in: name, state)
        guard !changes.isEmpty else {
            try request.refuseKeyRecords(at: name, in: state)
            let isOfGuest = !state.zones.occupants(of: name.name).isEmpty
            throw .notFound(
                "there is no such record of your own at \(name.name)",
                remedy: commandHint(
                    "pipamctl record list --name \(name.name) shows what there is"
                        + (isOfGuest ? "; records of guests go with their guests" : "")))
        }
        return try PlannedEdit(
            RecordEdit(changes, in: name.outer), in: name.outer ?? name.apex,
            isDryRun: request.dryRun, state)
    }

    private static func expectation(
        _ request: RecordAddRequest, _ note: StaticNote?
    ) -> RecordEdit.Expectation {
        if let version = request.version { return .version(version) }
        guard let note, !request.ifAbsent else { return .absent }
        return .version(note.version)
    }

    private static func removals(
        _ request: RecordRemoveRequest, _ sets: [RecordSet], in name: RecordName,
        _ state: ReplicatedState
    ) throws(ControlError) -> [RecordEdit.Change] {
        var changes: [RecordEdit.Change] = []
        for set in sets {
            let place = state.zones.place(of: set.key, in: name.outer)
            let note = state.staticNote(of: place)
            var rest: [[UInt8]] = []
            if !request.data.isEmpty {
                let apex = place.outer ?? name.apex
                guard let data = try record(of: request, in: set, of: apex) else { continue }
                rest = set.data.filter { $0 != data }
            }
            let version = request.version ?? note?.version ?? 0
            changes.append(
                .init(
                    set.key, set.replacing(rest), comment: note?.comment ?? "",
                    expecting: .version(version)))
        }
        return changes
    }
}

extension RecordOperations {
    /// The record of this set that the request names; `nil` if there is none. Without a type in the
    /// request, data that do not parse belong to a set of another type.
    static func record(
        of request: RecordRemoveRequest, in set: RecordSet, of apex: DomainName
    ) throws(ControlError) -> [UInt8]? {
        let words = RecordWords(request.data, of: set.key)
        do throws(ControlError) {
            return try words.readings(in: apex).first { set.data.contains($0) }
        } catch {
            guard request.type == nil else { throw error }
            return nil
        }
    }
}

/// The records of a name and type that a new one takes the place of.
private enum ReplacedRecords {
    case nothing, all
    /// The record with these words as its data.
    case record([String])

    /// The records that stay. Throws if the one to replace is missing, unless the new one is there,
    /// as when a request is repeated.
    func rest(
        of present: [[UInt8]], at key: RecordSetKey, in apex: DomainName, new: [UInt8]
    ) throws(ControlError) -> [[UInt8]] {
        switch self {
        case .nothing: return present
        case .all: return []
        case .record(let words):
            let old = try RecordWords(words, of: key).readings(in: apex).first(
                where: present.contains)
            guard old != nil || present.contains(new) else {
                throw .notFound(
                    "\(key) has no record \(words.joined(separator: " ")) of your own",
                    remedy: commandHint(
                        "pipamctl record list --name \(key.owner) shows what there is"))
            }
            return present.filter { $0 != old }
        }
    }
}
