import HTTPServer
import Logging
import TerminalText
import URLEncoding

/// Answers single requests of Foreman.
struct ProxyResponder: Sendable {
    let service: any ProvisioningService
    let settings: SmartProxySettings
    let log: RequestLog
    let logger: Logger
    /// Whether the agent has loaded its state; may wait a moment for that.
    var isReady: @Sendable () async -> Bool = { true }

    func respond(to request: ServedRequest) async -> ServedResponse {
        let path = request.target.prefix { $0 != "?" }
        let module = Self.module(of: path)
        let result: Result<ProxyReply, ProxyFailure>? = await outcome(
            within: SmartProxySettings.deadline
        ) { () throws(ProxyFailure) in try await reply(to: request, path, module) }
        let given = result ?? .failure(ProxyFailure(504, "The cluster did not answer in time"))
        let answer = response(given, to: request, module)
        logRequest(request, path, module, given, answer.status)
        return answer
    }

    /// The module that a path belongs to, whether it runs or not.
    private static func module(of path: Substring) -> ProxyModule? {
        ProxyModule.allCases.first { path == $0.path || path.hasPrefix($0.path + "/") }
    }

    // MARK: Requests

    private func reply(
        to request: ServedRequest, _ path: Substring, _ module: ProxyModule?
    ) async throws(ProxyFailure) -> ProxyReply {
        guard request.target.utf8.count <= SmartProxySettings.maximumTargetOctets else {
            throw ProxyFailure(414, "The URL is too long")
        }
        guard await isReady() else {
            throw ProxyFailure(503, "The agent has not loaded its state yet; try again")
        }
        let isRead = request.method == "GET" || request.method == "HEAD"
        if path == "/features", isRead { return .json(features) }
        if path == "/version", isRead { return .json(version) }
        let access = ProxyAccess(trustedHosts: settings.trustedHosts) {
            [service] address throws(ProvisioningError) in
            try await service.verifiedName(of: address)
        }
        if path == "/v2/features", isRead {
            try await access.check(request.client, path: "/features")
            return .json(detailedFeatures)
        }
        guard let module, settings.modules.contains(module) else { throw .unknownPath }
        let inner = path.dropFirst(module.path.count)
        try await access.check(request.client, path: inner)
        var call = try await call(of: request)
        if module == .logs, isRead, inner.isEmpty || inner == "/" { return try logs(call) }
        // HTML forms cannot send DELETE, so the method is in a field.
        let isDelete = module == .dhcp && call.field("_method") == "DELETE"
        let verb = isRead ? "GET" : isDelete ? "DELETE" : request.method
        for route in ProxyRoute.all(of: module) where route.method == verb {
            guard let values = route.template.match(path, isForm: module == .externalIPAM),
                !values.values.contains("")
            else { continue }
            call.path = values
            return try await route.handler(call)
        }
        throw .unknownPath
    }

    /// Reads the request's query and form body into a `ProxyCall`.
    private func call(of request: ServedRequest) async throws(ProxyFailure) -> ProxyCall {
        let query = request.target.drop { $0 != "?" }.dropFirst()
        guard var fields = URLText.fields(of: query) else {
            throw ProxyFailure(400, "The query is not encoded as it should be")
        }
        let body: [UInt8]
        do throws(HTTPServerError) {
            body = try await request.body(upTo: SmartProxySettings.maximumBodyOctets)
        } catch {
            switch error {
            case .tooLarge: throw ProxyFailure(413, "The body is too large")
            case .brokenOff: throw ProxyFailure(400, "The body broke off")
            }
        }
        // Scripts often send a form without a content type.
        let type = request.header("Content-Type")?.lowercased() ?? ""
        if type.isEmpty || type.hasPrefix("application/x-www-form-urlencoded") {
            guard let text = String(validating: body, as: UTF8.self),
                let form = URLText.fields(of: text)
            else { throw ProxyFailure(400, "The form is not encoded as it should be") }
            fields += form
        }
        let client = request.client
        return ProxyCall(
            method: request.method, fields: fields,
            requester: client.commonName ?? client.address ?? "somebody",
            settings: settings, service: service)
    }

    // MARK: Responses

    private func response(
        _ reply: Result<ProxyReply, ProxyFailure>, to request: ServedRequest,
        _ module: ProxyModule?
    ) -> ServedResponse {
        var response: ServedResponse
        switch reply {
        case .success(.json(let value)):
            response = ServedResponse(value.octets, type: "application/json")
        case .success(.done):
            response = ServedResponse(
                [],
                type: module == .dhcp && request.method == "POST"
                    ? "application/json" : "text/html;charset=utf-8")
        case .success(.status(let status)):
            response = ServedResponse([], type: nil, status: status)
        case .failure(let failure):
            let isJSON = module == .externalIPAM && failure != .unknownPath
            response = ServedResponse(
                isJSON
                    ? ProxyJSON.members(["error": .text(failure.text)]).octets
                    : Array(failure.text.utf8),
                type: isJSON || Self.acceptsJSON(request)
                    ? "application/json" : "text/html;charset=utf-8", status: failure.status)
            if failure == .unknownPath { response.headers.append(("X-Cascade", "pass")) }
        }
        addHeaders(to: &response)
        return response
    }

    private static func acceptsJSON(_ request: ServedRequest) -> Bool {
        guard let accept = request.header("Accept") else { return true }
        return accept.contains("*/*") || accept.contains("application/json")
    }

    private func addHeaders(to response: inout ServedResponse) {
        if response.headers.contains(where: { $0.value.hasPrefix("text/html") }) {
            response.headers.append(("X-XSS-Protection", "1; mode=block"))
            response.headers.append(("X-Frame-Options", "SAMEORIGIN"))
        }
        response.headers += [
            ("X-Content-Type-Options", "nosniff"), ("Server", "foreman-proxy/\(settings.version)"),
        ]
    }

    /// Records a finished request in the `RequestLog` and in the agent's log.
    private func logRequest(
        _ request: ServedRequest, _ path: Substring, _ module: ProxyModule?,
        _ reply: Result<ProxyReply, ProxyFailure>, _ status: Int
    ) {
        let identifier = request.header("X-Request-Id").map { String($0.prefix(8)) }
        var text = "\(request.method) \(path.prefix(Self.shownPathLength)) \(status)"
        if case .failure(let failure) = reply { text += ": \(failure.text.prefix(200))" }
        log.recordRequest(text, module: module, status: status, request: identifier)
        // Foreman shows only the status of a failed request, so the log has the reason.
        let level: Logger.Level =
            switch status {
            case 500...: .warning
            case 400, 403: .notice
            default: request.method == "GET" ? .debug : .info
            }
        logger.log(
            level: level,
            "Smart Proxy request",
            metadata: [
                "client": "\(request.client.commonName ?? request.client.address ?? "-")",
                "request": "\(text.printable)", "id": "\((identifier ?? "-").printable)",
            ])
    }

    private static let shownPathLength = 200
}
