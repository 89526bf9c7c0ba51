import Foundation
import HTTPClient
import HTTPServer
import Inventory
import Logging
import SmartProxy
import Testing

/// A Smart Proxy in this process, with a cluster in memory behind it, while a closure runs.
struct RunningProxy {
    let service: FakeProvisioning
    let log: RequestLog
    let port: Int
    private let http: HTTPClient

    /// - Parameter tls: with it the proxy serves HTTPS only.
    static func with(
        tls: ListenerTLS? = nil, change: (inout SmartProxySettings) -> Void = { _ in },
        _ body: (RunningProxy) async throws -> Void
    ) async throws {
        var settings = SmartProxySettings()
        let endpoint = Endpoint(address: RunningProxy.loopback, port: 0)
        if tls == nil {
            settings.httpEndpoints = [endpoint]
        } else {
            settings.httpsEndpoints = [endpoint]
        }
        change(&settings)
        let service = FakeProvisioning()
        let log = RequestLog()
        let (ports, continuation) = AsyncStream.makeStream(of: Int.self)
        let server = SmartProxyServer(
            service: service, settings: settings,
            tls: tls ?? ListenerTLS(handshakeTimeout: .zero) { nil }, log: log,
            logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        ) { endpoint, _ in continuation.yield(Int(endpoint.port)) }
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask {
                defer { continuation.finish() }
                try await server.run()
            }
            var port = 0
            var waiting = settings.httpEndpoints.count + settings.httpsEndpoints.count
            for await found in ports {
                port = found
                waiting -= 1
                if waiting == 0 { break }
            }
            try await body(
                RunningProxy(service: service, log: log, port: port, http: try HTTPClient()))
            group.cancelAll()
        }
    }

    /// Sends a request as it stands.
    func send(
        _ method: HTTPRequest.Method, _ target: String, form: String? = nil,
        type: String = "application/x-www-form-urlencoded", headers: [HTTPRequest.Header] = []
    ) async throws -> HTTPResponse {
        var request = HTTPRequest(method, "http://127.0.0.1:\(port)\(target)", headers: headers)
        if let form {
            request.body = Array(form.utf8)
            request.headers.append(("Content-Type", type))
        }
        return try await http.send(request)
    }
}

extension HTTPResponse {
    var text: String { String(decoding: body, as: UTF8.self) }
}

extension RunningProxy {
    static let loopback = IPAddress.v4(IPv4Address(bits: 0x7F00_0001))
}
