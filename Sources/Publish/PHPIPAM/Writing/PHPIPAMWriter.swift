import HTTPClient
import Inventory
import JSON
import Planning

/// Carries out the steps of a plan one after the other: phpIPAM takes one object a request, and one
/// write at a time.
struct PHPIPAMWriter {
    typealias Step = IPAMPlan<[PHPIPAMOperation]>.Step
    /// A check before each write, which throws if this node may no longer write.
    typealias Licence = @Sendable () async throws(ProviderError) -> Void

    /// The outcome of one write.
    private enum Result {
        case done
        case refused(String)
        /// Somebody changed the object since it was read; the next plan sees that.
        case outdated
    }

    /// After so many steps in a row that PHP dies at, the server is at fault and not the rows.
    private static let failuresInARow = 3

    let client: PHPIPAMClient
    let networks: PHPIPAMNetworks
    let mayWrite: Licence
    /// Whether a mark was read back intact, which shows that phpIPAM does not truncate marks.
    private(set) var hasSeenMark: Bool

    private var reader: PHPIPAMReader { PHPIPAMReader(client: client) }

    /// Carries out the steps until each is done or refused, or failures stop the run. Removals
    /// come last, and are skipped for a guest with a refused or failed step.
    mutating func run(_ steps: [Step]) async -> IPAMOutcome {
        var outcome = IPAMOutcome()
        let order =
            steps.indices.filter { steps[$0].shown.action != .remove }
            + steps.indices.filter { steps[$0].shown.action == .remove }
        var troubled: Set<GuestID?> = []
        var failures = 0
        for place in order {
            let step = steps[place]
            if step.shown.action == .remove, troubled.contains(step.shown.guest) { continue }
            do throws(ProviderError) {
                switch try await perform(step.work) {
                case .done: outcome.done.insert(place)
                case .refused(let reason):
                    outcome.refused[place] = reason
                    troubled.insert(step.shown.guest)
                case .outdated: break
                }
                failures = 0
            } catch {
                outcome.failure = error
                troubled.insert(step.shown.guest)
                failures += 1
                guard error.isTransient, failures < Self.failuresInARow else { return outcome }
            }
        }
        return outcome
    }

    private mutating func perform(
        _ operations: [PHPIPAMOperation]
    ) async throws(ProviderError) -> Result {
        for operation in operations {
            try await mayWrite()
            let result =
                switch operation.action {
                case .create(let address, let subnet):
                    try await create(address, subnet, operation.body)
                case .change(let row): try await change(row, operation.body)
                case .remove(let row): try await remove(row)
                }
            guard case .done = result else { return result }
        }
        return .done
    }

    private mutating func create(
        _ address: IPAddress, _ subnet: Int, _ body: [String: JSONValue]
    ) async throws(ProviderError) -> Result {
        var body = body
        body["ip"] = .string(address.description)
        body["subnetId"] = .integer(subnet)
        let answer = try await client.send(.post, "addresses/", body: body)
        guard answer.isSuccess else { return .refused(answer.message) }
        if !hasSeenMark, let id = answer.id { try await checkMark(id, body) }
        return .done
    }

    /// Reads a new address back; deletes it and throws if its mark differs. An old database
    /// silently truncates marks, and then nobody would own the address.
    private mutating func checkMark(
        _ id: Int, _ body: [String: JSONValue]
    ) async throws(ProviderError) {
        let written = body[networks.markField ?? PHPIPAMField.owner.rawValue]?.text
        guard let row = try await reader.row(id, networks) else { return }
        guard row.mark?.text == written else {
            _ = try await client.send(.delete, "addresses/\(id)/")
            throw ProviderError(
                "phpIPAM cuts off the mark that pipam writes on an address",
                remedy: "make a custom field pipam for addresses, varchar of "
                    + "\(AddressMark.maximumLength)")
        }
        hasSeenMark = true
    }

    private func change(
        _ row: PHPIPAMRow, _ body: [String: JSONValue]
    ) async throws(ProviderError) -> Result {
        guard let answer = try await client.change(row, body, networks) else { return .outdated }
        return answer.isSuccess ? .done : .refused(answer.message)
    }

    private func remove(_ row: PHPIPAMRow) async throws(ProviderError) -> Result {
        guard let now = try await reader.row(row.id, networks) else { return .done }
        guard now.mark == row.mark, now.address == row.address, now.description == row.description,
            now.addition(ClaimedAddresses()) == row.addition(ClaimedAddresses())
        else { return .outdated }
        let answer = try await client.send(.delete, "addresses/\(row.id)/")
        if answer.isSuccess { return .done }
        // Before 1.5, a refusal has the same status as a row that is gone.
        if answer.isNothing, try await reader.row(row.id, networks) == nil { return .done }
        return .refused(answer.message)
    }
}

extension PHPIPAMClient {
    /// Writes some fields of a row. Returns `nil` if somebody has changed it since it was read.
    func change(
        _ row: PHPIPAMRow, _ body: [String: JSONValue], _ networks: PHPIPAMNetworks
    ) async throws(ProviderError) -> PHPIPAMAnswer? {
        guard try await PHPIPAMReader(client: self).row(row.id, networks) == row else { return nil }
        var body = body
        // phpIPAM sets the tag back to "Used" where a change does not name one.
        let tag = PHPIPAMField.tag.rawValue
        body[tag] = body[tag] ?? .string(row.fields[.tag] ?? "")
        return try await send(.patch, "addresses/\(row.id)/", body: body)
    }
}
