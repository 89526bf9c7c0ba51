import ForeignInventory
import HTTPClient
import Inventory
import JSON
import Planning

/// Carries out the steps of a plan, stage by stage: what an object refers to is created before it,
/// and operations of the same kind share a request.
struct NetBoxWriter {
    typealias Step = IPAMPlan<[NetBoxOperation]>.Step
    /// A check before each write, which throws if this node may no longer write.
    typealias Licence = @Sendable () async throws(ProviderError) -> Void

    /// The most objects in one request. Larger ones are no faster, and tie up a NetBox worker.
    static let largestPortion = 100
    /// The lowest limit of objects per request. Smaller requests cost more than they save.
    static let smallestPortion = 10

    /// An operation that is ready to be sent.
    struct Item: Sendable {
        let step: Int
        let operation: NetBoxOperation
        let body: JSONValue
        /// The object's id; `nil` if there is none yet.
        var id: Int? { body["id"]?.integer }
    }

    private let client: NetBoxClient
    private let inspector: NetBoxInspector
    private let version: NetBoxVersion
    /// The most objects to send in one request.
    private let portion: Int
    private let mayWrite: Licence
    private let steps: [Step]
    /// The NetBox ids of the objects created so far, keyed by their placeholders.
    private var made: [NetBoxPlace: Int] = [:]
    /// Objects that were written to since they were read.
    private var touched: Set<[String]> = []
    /// Permissions that the token's user does not have.
    private var denials: [NetBoxDenial] = []
    /// The indices of steps that need a missing permission.
    private var denied: Set<Int> = []
    /// Tags that could not be created. Objects are written without them.
    private var missingTags: Set<String> = []
    /// For each step, the number of its operations that are not done yet.
    private var left: [Int]
    private var outcome = IPAMOutcome()

    init(
        _ steps: [Step], client: NetBoxClient, inspector: NetBoxInspector, version: NetBoxVersion,
        portion: Int = largestPortion, mayWrite: @escaping Licence
    ) {
        self.steps = steps
        self.client = client
        self.inspector = inspector
        self.version = version
        self.portion = portion
        self.mayWrite = mayWrite
        left = steps.map(\.work.count)
    }

    /// Sends all operations, stage by stage, until each is done or refused, or a failure stops the
    /// run.
    mutating func run() async -> IPAMOutcome {
        var stages: [NetBoxOperation.Stage: [(step: Int, operation: NetBoxOperation)]] = [:]
        for (step, content) in steps.enumerated() {
            for operation in content.work {
                stages[operation.stage, default: []].append((step, operation))
            }
        }
        for stage in NetBoxOperation.Stage.allCases {
            guard let operations = stages[stage], outcome.failure == nil else { continue }
            await perform(stage, operations)
        }
        for (step, count) in left.enumerated() where count == 0 { outcome.done.insert(step) }
        outcome.failure = outcome.failure ?? NetBoxDenial.error(denials)
        return outcome
    }

    private mutating func perform(
        _ stage: NetBoxOperation.Stage, _ operations: [(step: Int, operation: NetBoxOperation)]
    ) async {
        denied.formUnion(operations.filter { isDenied($0.operation) }.map(\.step))
        // If something of a guest was refused, nothing of it is removed or released.
        let troubled = Set(denied.union(outcome.refused.keys).compactMap { steps[$0].shown.guest })
        var items = operations.compactMap { step, operation -> Item? in
            guard outcome.refused[step] == nil else { return nil }
            if steps[step].shown.isEnd, let guest = steps[step].shown.guest,
                troubled.contains(guest)
            {
                return nil
            }
            return item(step, operation)
        }
        do throws(ProviderError) {
            items = try await removable(items)
        } catch {
            outcome.failure = error
            return
        }
        for items in Self.requests(for: items) {
            await write(items, inPortionsOf: portion(for: items))
        }
        for (step, operation) in operations where denied.contains(step) || isRefused(step) {
            if stage == .tag, let slug = operation.body["slug"]?.text { missingTags.insert(slug) }
        }
        await write(items.compactMap(substitute), inPortionsOf: portion)
    }

    /// Items that may share requests: those with the same method and kind of object. None has an
    /// object twice, since before 4.7 NetBox makes only the last change of it.
    private static func requests(for items: [Item]) -> [[Item]] {
        var changes: [String: Int] = [:]
        let alike = Dictionary(grouping: items) { item -> String in
            let kind = "\(item.operation.method.rawValue) \(item.operation.model.path)"
            guard let id = item.id else { return kind }
            let earlier = changes["\(kind)\(id)"] ?? 0
            changes["\(kind)\(id)"] = earlier + 1
            return "\(kind) \(earlier)"
        }
        return alike.sorted { $0.key < $1.key }.map(\.value)
    }

    private func isRefused(_ step: Int) -> Bool { outcome.refused[step] != nil }

    /// The change for an object that could not be removed; `nil` if there is none.
    private func substitute(_ item: Item) -> Item? {
        guard let id = item.id, var body = item.operation.otherwise,
            denied.contains(item.step) || isRefused(item.step)
        else { return nil }
        let operation = NetBoxOperation(
            .vmChange, item.operation.model, .change(.known(id)))
        guard !isDenied(operation) else { return nil }
        body["id"] = .integer(id)
        return Item(step: item.step, operation: operation, body: .object(body))
    }

    /// The batch size for these items. VMs are removed one by one if the server can check that
    /// nobody changed them meanwhile.
    private func portion(for items: [Item]) -> Int {
        let isVM = items.first.map { $0.operation.model == .machine && $0.operation.isRemoval }
        return isVM == true && version.matchesVersions ? 1 : portion
    }

    /// Resolves an operation's references to ids and builds its body. `nil` if its permission is
    /// missing, or an object that it needs could not be created, which that object's step reports.
    private func item(_ step: Int, _ operation: NetBoxOperation) -> Item? {
        guard !isDenied(operation) else { return nil }
        var body = operation.body
        for (name, reference) in operation.references {
            guard let id = number(of: reference) else {
                // A VM is written without a primary address that could not be created.
                guard let field = NetBoxField(rawValue: name), field.isPrimary else { return nil }
                body.remember(operation.former[field], as: field)
                continue
            }
            body[name] = .integer(id)
        }
        if !missingTags.isEmpty { body.leaveOut(tags: missingTags) }
        if case .change = operation.action, Set(body.keys).isSubset(of: ["custom_fields"]),
            !Set(operation.body.keys).union(operation.references.keys)
                .isSubset(of: ["custom_fields"])
        {
            return nil
        }
        for (field, reference) in operation.remembered {
            guard let id = number(of: reference) else { continue }
            body.remember("\(id)", as: field)
        }
        switch operation.action {
        case .create: break
        case .change(let reference):
            guard let id = number(of: reference) else { return nil }
            body["id"] = .integer(id)
        case .remove(let id): body = ["id": .integer(id)]
        }
        return Item(step: step, operation: operation, body: .object(body))
    }

    /// Whether the token's user is already known to lack this operation's permission.
    private func isDenied(_ operation: NetBoxOperation) -> Bool {
        denials.contains { $0.permission == operation.permission }
    }

    /// The NetBox id of the referenced object; `nil` if it has not been created.
    private func number(of reference: NetBoxReference) -> Int? {
        switch reference {
        case .known(let id): id
        case .made(let place): made[place]
        }
    }

    /// Leaves out objects that somebody added to since the plan was made. The next plan releases
    /// them. The items are of one stage.
    private mutating func removable(_ items: [Item]) async throws(ProviderError) -> [Item] {
        let removals = items.filter(\.operation.isInspected)
        guard let model = removals.first?.operation.model else { return items }
        let obstacles = try await inspector.obstacles(toRemoving: removals.compactMap(\.id), model)
        return items.filter { item in
            guard item.operation.isInspected, let obstacle = item.id.flatMap({ obstacles[$0] })
            else { return true }
            outcome.refused[item.step] = obstacle
            return false
        }
    }
}

// MARK: - Requests

extension NetBoxWriter {
    /// Sends items in portions, at most two requests at a time.
    private mutating func write(_ items: [Item], inPortionsOf size: Int) async {
        let request = NetBoxRequest(client: client, mayWrite: mayWrite)
        var portions = stride(from: 0, to: items.count, by: size).map { start in
            Array(items[start..<min(start + size, items.count)])
        }[...]
        let version = version
        let touched = touched
        let answers = await withTaskGroup(of: NetBoxRequest.Answer.self) { group in
            var answers: [NetBoxRequest.Answer] = []
            var running = 0
            while running > 0 || !portions.isEmpty {
                if running < NetBoxClient.writers, let portion = portions.popFirst() {
                    let tag = version.matchesVersions ? Self.tag(of: portion, touched) : nil
                    group.addTask { await request.send(portion, tag: tag) }
                    running += 1
                } else if let answer = await group.next() {
                    running -= 1
                    if answer.failure != nil || answer.denial != nil { portions = [] }
                    answers.append(answer)
                }
            }
            return answers
        }
        for answer in answers { record(answer) }
        if let first = items.first, isDenied(first.operation) {
            denied.formUnion(items.map(\.step).filter { left[$0] > 0 })
        }
    }

    private mutating func record(_ answer: NetBoxRequest.Answer) {
        for (item, id) in answer.done {
            // A change in place of a refused step does not complete the step.
            if !isRefused(item.step), !denied.contains(item.step) { left[item.step] -= 1 }
            if case .create(let place?) = item.operation.action, let id { made[place] = id }
            if let id { touched.insert([item.operation.model.rawValue, "\(id)"]) }
        }
        for (item, reason) in answer.refused { outcome.refused[item.step] = reason }
        outcome.failure = outcome.failure ?? answer.failure
        if let denial = answer.denial,
            !denials.contains(where: { $0.permission == denial.permission })
        {
            denials.append(denial)
        }
    }

    /// The ETag for `If-Match`; `nil` unless the batch is one object that this run has not yet
    /// written.
    private static func tag(of items: [Item], _ touched: Set<[String]>) -> String? {
        guard items.count == 1, let item = items.first, let id = item.id,
            !touched.contains([item.operation.model.rawValue, "\(id)"])
        else { return nil }
        return item.operation.lastUpdated.flatMap { NetBoxETag(lastUpdated: $0)?.text }
    }
}

extension NetBoxOperation {
    var isRemoval: Bool { if case .remove = action { true } else { false } }
}

extension [String: JSONValue] {
    /// Changes what `pipam_written` has for a field; `nil` removes it.
    fileprivate mutating func remember(_ value: String?, as field: NetBoxField) {
        guard case .object(var custom)? = self["custom_fields"],
            case .object(var written)? = custom[GuestMark.writtenField]
        else { return }
        written[field.rawValue] = value.map(JSONValue.string)
        custom[GuestMark.writtenField] = .object(written)
        self["custom_fields"] = .object(custom)
    }

    /// Leaves out tags that do not exist, since NetBox refuses an object with one.
    fileprivate mutating func leaveOut(tags missing: Set<String>) {
        for name in ["tags", "add_tags"] {
            guard let tags = self[name]?.elements else { continue }
            let left = tags.filter { !missing.contains($0["slug"]?.text ?? "") }
            self[name] = left.isEmpty && name == "add_tags" ? nil : .array(left)
        }
        guard let ours = self["custom_fields"]?[GuestMark.writtenField]?[TagMerge.name]?.text
        else { return }
        let left = ours.split(separator: " ").filter { !missing.contains(String($0)) }
        remember(left.isEmpty ? nil : left.joined(separator: " "), as: .tags)
    }
}
