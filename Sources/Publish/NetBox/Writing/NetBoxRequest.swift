import HTTPClient
import JSON
import Planning

/// Sends one batch of changes. NetBox carries out a list as a whole or not at all. If it refuses
/// one, the objects that the answer names are left out and the others sent again. Before 4.7 it
/// names none, and the list is halved until the refused object stands alone.
struct NetBoxRequest: Sendable {
    typealias Item = NetBoxWriter.Item

    /// The outcome of a batch. Items in neither list were not tried.
    struct Answer: Sendable {
        /// The items that were carried out, each with its object's id.
        var done: [(Item, Int?)] = []
        var refused: [(Item, String)] = []
        var failure: ProviderError?
        /// Set if the token's user lacks a permission altogether. Other operations are still sent.
        var denial: NetBoxDenial?
    }

    /// After so many failed objects in one request, the server itself is taken to fail.
    private static let failuresOfObjects = 5

    let client: NetBoxClient
    let mayWrite: NetBoxWriter.Licence

    /// Sends a batch of operations, and returns which were carried out or refused.
    ///
    /// - Parameter tag: for a single object, the ETag that it must still have.
    /// - Parameter hasRight: the token's user has the permission, at least for some objects.
    func send(_ items: [Item], tag: String? = nil, hasRight: Bool = false) async -> Answer {
        var answer = Answer()
        guard let first = items.first else { return answer }
        do throws(ProviderError) {
            try await mayWrite()
            let response = try await exchange(items, first, tag)
            if response.status == 403, case .lacksPermission = NetBoxLogin(response) {
                answer.denial = hasRight ? nil : try await denial(response, first)
                return answer.denial == nil ? await refused(items, first, response) : answer
            }
            switch response.status {
            case 200...299:
                let skipped = try await tag == nil ? missing(items, response) : []
                for item in items where item.id.map(skipped.contains) ?? false {
                    await recordRefusal(item, "it could not be found", in: &answer)
                }
                answer.done += try Self.numbered(items, response).filter { item, _ in
                    !(item.id.map(skipped.contains) ?? false)
                }
            case 400, 404, 409, 413: return await refused(items, first, response)
            case 500 where NetBoxRefusal.mayBeObjects(response):
                return await refused(items, first, response)
            // Somebody changed the object since it was read; the next plan sees that.
            case 412: break
            default: throw failure(response, first)
            }
        } catch {
            answer.failure = error
        }
        return answer
    }

    /// Sends the items as one bulk request or, given an ETag in `tag`, `first` alone with
    /// `If-Match`.
    private func exchange(
        _ items: [Item], _ first: Item, _ tag: String?
    ) async throws(ProviderError) -> HTTPResponse {
        let operation = first.operation
        guard let tag, let id = first.id else {
            return try await client.send(
                operation.method, operation.model.path, body: .array(items.map(\.body)))
        }
        return try await client.send(
            operation.method, "\(operation.model.path)\(id)/",
            body: operation.isRemoval ? nil : first.body, headers: [("If-Match", tag)])
    }

    /// The ids of objects that NetBox skipped when it accepted a list.
    private func missing(
        _ items: [Item], _ response: HTTPResponse
    ) async throws(ProviderError) -> Set<Int> {
        let ids = items.compactMap(\.id)
        guard let operation = items.first?.operation, !ids.isEmpty,
            client.version?.refusesMissing == false
        else { return [] }
        if operation.isRemoval {
            let left = try await client.list(
                operation.model, fields: "id", where: ids.map { ("id", "\($0)") })
            return Set(left.compactMap { $0["id"]?.integer }).intersection(ids)
        }
        let document = try NetBoxClient.document(
            response.body, call: "PATCH \(operation.model.path)")
        return Set(ids).subtracting((document.elements ?? []).compactMap { $0["id"]?.integer })
    }

    /// Probes which permission is missing after a 403; `nil` if the user has the permission, but
    /// its constraints exclude one of the objects.
    private func denial(
        _ response: HTTPResponse, _ first: Item
    ) async throws(ProviderError) -> NetBoxDenial? {
        let operation = first.operation
        // From 4.7 on, an interface is created together with the object for its MAC address.
        let makesMAC =
            operation.model == .interface && operation.body[NetBoxField.mac.rawValue] != nil
        let models: [NetBoxModel] = makesMAC ? [.interface, .macAddress] : [operation.model]
        for model in models {
            let probe = try await client.probe(model, operation.verb)
            guard probe.status == 403 else { continue }
            let missing = model.permission(to: operation.verb)
            return NetBoxDenial(
                permission: operation.permission, missing: missing,
                error: failure(response, first, needing: missing))
        }
        return nil
    }

    /// Handles a refused batch: records the objects that NetBox names and resends the rest, or
    /// resends the batch in halves if it names none.
    private func refused(
        _ items: [Item], _ first: Item, _ response: HTTPResponse
    ) async -> Answer {
        var answer = Answer()
        guard items.count > 1 else {
            let reason =
                (response.status == 500 ? NetBoxRefusal.failure : "")
                + NetBoxRefusal.text(of: response)
            await recordRefusal(first, reason, isMissing: response.status == 404, in: &answer)
            return answer
        }
        let named = Self.named(in: response, among: items)
        for (place, reason) in named { await recordRefusal(items[place], reason, in: &answer) }
        let half = items.count / 2
        let parts =
            named.isEmpty
            ? [Array(items[..<half]), Array(items[half...])]
            : [items.indices.filter { named[$0] == nil }.map { items[$0] }]
        for items in parts {
            let part = await send(items, hasRight: response.status == 403)
            answer.done += part.done
            answer.refused += part.refused
            answer.failure = part.failure
            answer.denial = answer.denial ?? part.denial
            // If so many objects fail, they are not the cause.
            if response.status == 500, answer.refused.count >= Self.failuresOfObjects {
                answer.failure = answer.failure ?? failure(response, first)
            }
            if answer.failure != nil { break }
        }
        return answer
    }

    /// Notes why an object was refused. One that is gone need not be removed; but NetBox also says
    /// so of an object that the token's user may view and not write.
    private func recordRefusal(
        _ item: Item, _ reason: String, isMissing: Bool = false, in answer: inout Answer
    ) async {
        let isMissing =
            isMissing || reason.contains("does not exist") || reason.contains("could not be found")
        let operation = item.operation
        if isMissing, let id = item.id {
            let found = try? await client.send(.get, "\(operation.model.path)\(id)/?fields=id")
            if found?.isSuccess ?? false {
                return answer.refused.append((item, NetBoxRefusal.constraints(of: operation)))
            }
            if operation.isRemoval { return answer.done.append((item, id)) }
        }
        answer.refused.append((item, NetBoxRefusal.explained(reason, of: operation)))
    }

    /// The indices of objects that a refusal names, with what is wrong about each.
    private static func named(
        in response: HTTPResponse, among items: [Item]
    ) -> [Int: String] {
        // An answer that cannot be read names none.
        let document = try? JSONValue(parsing: response.body)
        let numbers = items.map(\.id)
        // A list that names an object twice is refused for that alone.
        guard numbers.contains(nil) || Set(numbers).count == items.count else { return [:] }
        return (document?["errors"]?.elements ?? []).reduce(into: [:]) { named, error in
            let place =
                error["index"]?.integer
                ?? error["id"]?.integer.flatMap { numbers.firstIndex(of: $0) }
            guard let place, items.indices.contains(place), let errors = error["errors"] else {
                return
            }
            named[place] = NetBoxRefusal.text(of: errors)
        }
    }

    /// The items with the ids of new objects, which NetBox returns in the order of the list.
    private static func numbered(
        _ items: [Item], _ response: HTTPResponse
    ) throws(ProviderError) -> [(Item, Int?)] {
        guard case .create = items[0].operation.action else { return items.map { ($0, $0.id) } }
        let call = "POST \(items[0].operation.model.path)"
        let objects = try NetBoxClient.document(response.body, call: call).elements ?? []
        guard objects.count == items.count else {
            throw ProviderError(malformed: call, at: "the number of objects")
        }
        return zip(items, objects).map { ($0, $1["id"]?.integer) }
    }

    private func failure(
        _ response: HTTPResponse, _ first: Item, needing permission: String? = nil
    ) -> ProviderError {
        let operation = first.operation
        return ProviderError(
            response, to: "\(operation.method.rawValue) \(operation.model.path)",
            needing: permission ?? operation.permission, token: client.token)
    }
}

/// A permission that the token's user does not have.
struct NetBoxDenial: Sendable {
    /// The permission of the refused operations, such as "virtualization.add_vminterface".
    let permission: String
    /// The permission that the user lacks. It may be for an object that NetBox creates along with
    /// others.
    let missing: String
    let error: ProviderError

    /// One error for all missing permissions; `nil` if there are none.
    static func error(_ denials: [NetBoxDenial]) -> ProviderError? {
        guard let first = denials.first, denials.count > 1 else { return denials.first?.error }
        let permissions = Set(denials.map(\.missing)).sorted().joined(separator: " and ")
        return ProviderError(
            first.error.reason, remedy: NetBoxLogin.grant(permissions))
    }
}
