import HTTPClient
import Inventory
import JSON
import Planning
import ProviderHTTP
import Synchronization
import URLEncoding

/// Sends requests to one NetBox, and turns refusals into `ProviderError`s.
final class NetBoxClient: Sendable {
    /// Rows of one page: the default of NetBox's MAX_PAGE_SIZE.
    static let pageRows = 1_000
    /// A longer list is an error.
    static let maximumRows = 1_000_000
    /// gunicorn, which NetBox runs under, takes 4,094 octets as a request's first line.
    private static let maximumFilterOctets = 3_500
    /// Requests that write at the same time; more would only occupy the server's workers.
    static let writers = 2

    static let server = ProviderServer("NetBox", section: "ipam.netbox")

    private let connection: ProviderConnection
    private let base: String
    private let settings: NetBoxSettings
    private let latest = Mutex<NetBoxVersion?>(nil)
    private let sent = Atomic(0)

    /// Throws if the URL or the trust cannot be used.
    init(_ settings: NetBoxSettings) throws(ProviderError) {
        connection = try ProviderConnection(
            to: Self.server, at: settings.baseURL, trust: settings.trust, connections: 4)
        base = connection.base + "/api/"
        self.settings = settings
    }

    /// The version that the last answer reported; `nil` before the first.
    var version: NetBoxVersion? { latest.withLock { $0 } }
    /// Where the token came from, for remedies.
    var token: SecretOrigin { settings.token.origin }
    /// Requests sent so far.
    var requests: Int { sent.load(ordering: .relaxed) }

    /// Sends a request; any answer, whatever its status, is a success.
    func send(
        _ method: HTTPRequest.Method, _ path: String, body: JSONValue? = nil,
        headers: [HTTPRequest.Header] = []
    ) async throws(ProviderError) -> HTTPResponse {
        // Tokens of version 2, from NetBox 4.5 on, begin with "nbt_".
        let scheme = settings.token.exposed.hasPrefix("nbt_") ? "Bearer" : "Token"
        var headers = headers + [("Authorization", "\(scheme) \(settings.token.exposed)")]
        // Some refusals are told apart by their text, which has to be English for that.
        headers += [("Accept", "application/json"), ("Accept-Language", "en")]
        // Without it, NetBox 4.2 does not report its version, not even in answers to GET.
        headers.append(("Content-Type", "application/json"))
        sent.add(1, ordering: .relaxed)
        let request = HTTPRequest(
            method, base + path, headers: headers, body: body?.octets,
            deadline: settings.timeout,
            maximumResponseOctets: 256 << 20)
        let response = try await connection.send(request)
        if let version = response.header("API-Version").flatMap(NetBoxVersion.init) {
            latest.withLock { $0 = version }
        }
        return response
    }

    /// All rows of a list, sorted by id.
    ///
    /// - Parameter filters: one name, and values of which a row has to have one. The server ignores
    ///   names that it does not know, so the caller checks each row.
    func list(
        _ model: NetBoxModel, fields: String, where filters: [(name: String, value: String)] = []
    ) async throws(ProviderError) -> [JSONValue] {
        try await list(model, fields: fields, where: filters) { $0 }
    }

    /// The VMs, interfaces or addresses for which a filter has one of these values.
    func rows(_ model: NetBoxModel, where name: String, in values: [some CustomStringConvertible])
        async throws(ProviderError) -> [NetBoxRow]
    {
        values.isEmpty ? [] : try await rows(model, where: values.map { (name, $0.description) })
    }

    /// The VMs, interfaces or addresses that match; all without filters.
    func rows(_ model: NetBoxModel, where filters: [(name: String, value: String)] = [])
        async throws(ProviderError) -> [NetBoxRow]
    {
        let (fields, read): (String, (JSONValue) -> NetBoxRow?) =
            switch model {
            case .machine: (NetBoxRow.vmFields, NetBoxRow.vm)
            case .interface: (NetBoxRow.interfaceFields, NetBoxRow.interface)
            default: (NetBoxRow.addressFields, NetBoxRow.address)
            }
        return try await list(model, fields: fields, where: filters, read: read)
    }

    /// Lists the objects that match; `nil` if the token's user may not view this kind of object.
    ///
    /// - Parameter condition: a further part of the query, which begins with "&".
    func listIfPermitted(
        _ model: NetBoxModel, fields: String, where filters: [(name: String, value: String)],
        and condition: String = ""
    ) async throws(ProviderError) -> [JSONValue]? {
        do {
            return try await list(model, fields: fields + condition, where: filters)
        } catch {
            guard error.kind == .permanent, try await !mayView(model) else { throw error }
            return nil
        }
    }

    /// Whether the token's user may view a kind of object.
    func mayView(_ model: NetBoxModel) async throws(ProviderError) -> Bool {
        let response = try await probe(model, "view")
        return response.status != 403 || NetBoxLogin(response) != .lacksPermission
    }

    /// Lists the matching objects, converting each as it arrives: in a long list, the converted
    /// rows take less memory than the JSON.
    ///
    /// - Parameter read: reads one row; `nil` leaves it out.
    func list<Row>(
        _ model: NetBoxModel, fields: String, where filters: [(name: String, value: String)] = [],
        read: (JSONValue) -> Row?
    ) async throws(ProviderError) -> [Row] {
        let portions = Self.portions(of: filters)
        guard portions.count > 1 else {
            return try await pages(of: model, fields, portions.first ?? "", read).map(\.row)
        }
        var rows: [Int: Row] = [:]
        for portion in portions {
            for (id, row) in try await pages(of: model, fields, portion, read) { rows[id] = row }
        }
        return rows.sorted { $0.key < $1.key }.map(\.value)
    }

    /// Splits filters into query strings that each fit the server's limit on URL length.
    static func portions(of filters: [(name: String, value: String)]) -> [String] {
        var portions: [String] = []
        for filter in filters {
            let part = "&\(filter.name)=\(URLText.encoded(filter.value, keeping: "/"))"
            if let last = portions.last, last.utf8.count + part.utf8.count <= maximumFilterOctets {
                portions[portions.count - 1] += part
            } else {
                portions.append(part)
            }
        }
        return portions
    }

    /// Fetches all pages of a list. Each page starts after the last id of the one before, so that
    /// no row is missed or comes twice when somebody changes the list meanwhile.
    private func pages<Row>(
        of model: NetBoxModel, _ fields: String, _ filter: String, _ read: (JSONValue) -> Row?
    ) async throws(ProviderError) -> [(id: Int, row: Row)] {
        var rows: [(id: Int, row: Row)] = []
        var count = 0
        var last = 0
        while count < Self.maximumRows {
            var query = "?limit=\(Self.pageRows)&ordering=id&fields=\(fields)"
            // Up to 4.6, NetBox computes it for each VM, though no field asks for it.
            if model == .machine { query += "&exclude=config_context" }
            if last > 0 { query += "&id__gt=\(last)" }
            query += filter
            let call = "GET \(base)\(model.path)"
            let response = try await send(.get, model.path + query)
            guard response.isSuccess else {
                throw ProviderError(
                    response, to: call, needing: model.permission(to: "view"), token: token)
            }
            let answer = try Self.document(response.body, call: call)
            guard let page = answer["results"]?.elements else {
                throw ProviderError(malformed: call, at: "results")
            }
            for row in page {
                guard let id = row["id"]?.integer, id > last else {
                    throw ProviderError(malformed: call, at: "results[].id")
                }
                last = id
                if let row = read(row) { rows.append((id, row)) }
            }
            count += page.count
            if answer["next"] == nil || page.isEmpty { return rows }
        }
        throw ProviderError(
            "NetBox has more than \(Self.maximumRows) of \(model.rawValue)",
            remedy: "let the token's permissions show pipam fewer of them")
    }

    /// Asks whether the token's user may do something to any object of a kind. Nothing is written:
    /// lists without objects, and a number that no object has, are refused with 403 only where the
    /// right is missing.
    ///
    /// - Parameter action: "view", "add", "change" or "delete".
    func probe(
        _ model: NetBoxModel, _ action: String
    ) async throws(ProviderError) -> HTTPResponse {
        let nobody = JSONValue.array([.object(["id": .integer(0)])])
        return switch action {
        case "add": try await send(.post, model.path, body: .array([]))
        case "change": try await send(.patch, model.path, body: nobody)
        case "delete": try await send(.delete, model.path, body: nobody)
        default: try await send(.get, model.path + "?limit=1&fields=id")
        }
    }

    /// Reads an answer. `call` is for the error's text.
    static func document(_ octets: [UInt8], call: String) throws(ProviderError) -> JSONValue {
        try server.document(octets, call: call)
    }
}
