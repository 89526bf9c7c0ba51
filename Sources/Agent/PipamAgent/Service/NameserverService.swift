import AgentStatus
import ConfigurationFiles
import GuardedFiles
import Inventory
import Logging
import Nameserver
import Problems
import ServiceLifecycle
import Threads

/// Answers DNS until the agent stops. If it cannot listen, for example because the port is taken or
/// an address is missing, the problem is reported and listening is tried again. The rest of the
/// agent works without it.
struct NameserverService: Service {
    private static let retryInterval = Duration.seconds(5)

    /// The one that the agent was started with.
    let configuration: Configuration
    /// With the addresses that the host had then.
    let firstSettings: NameserverSettings
    let store: ZoneStore
    /// The certificate of DNS over TLS.
    let identity: ServedIdentity
    let parts: PartStatus
    let statistics: StatisticsSource
    let logger: Logger
    /// Returns when there are zones to answer from.
    var restored: @Sendable () async -> Void = {}

    private var followsHost: Bool { configuration.nameserver.listen == nil }

    func run() async throws {
        await cancelWhenGracefulShutdown {
            await restored()
            var settings = firstSettings
            var record = DNSPortRecord(
                dataDirectory: configuration.dataDirectory, followsHost: followsHost)
            while !Task.isCancelled {
                if await !attempt(settings, &record) { await Task.pause(for: Self.retryInterval) }
                if !Task.isCancelled { settings = presentSettings() ?? settings }
            }
        }
    }

    /// `nil` while the host's name has no address.
    private func presentSettings() -> NameserverSettings? {
        try? NameserverSettings(configuration)
    }

    /// Serves as long as it can. Returns `false` after it has reported a problem.
    private func attempt(_ settings: NameserverSettings, _ record: inout DNSPortRecord) async
        -> Bool
    {
        if let endpoint = record.yielded(among: settings.endpoints) {
            report(NameserverListening(yielding: endpoint, record: record.path), hasYielded: true)
            return false
        }
        guard let error = await serve(settings, &record) else { return true }
        if case .endpointInUse(let endpoint, _) = error { record.recordInUse(endpoint) }
        guard record.yielded(among: settings.endpoints) == nil else { return true }
        if case .addressNotHere(let endpoint, let transport) = error, transport != .tls {
            report(NameserverListening(lacking: endpoint, followsHost: followsHost))
        } else {
            report(NameserverListening(error))
        }
        return false
    }

    private func report(_ listening: NameserverListening, hasYielded: Bool = false) {
        let (problem, taken) = (listening.problem, listening.taken)
        if parts.set([problem], of: .nameServer) {
            logger.error(
                "\(problem)\(hasYielded ? "" : ", retrying every \(Self.retryInterval)")")
        }
        parts.update {
            $0.nameserver = .init(taken: taken)
            $0.nameserver?.hasYielded = hasYielded
        }
    }

    /// Returns `nil` when the task is cancelled, or the host has other addresses.
    private func serve(
        _ settings: NameserverSettings, _ record: inout DNSPortRecord
    ) async -> NameserverError? {
        let (bound, announce) = AsyncStream.makeStream(of: [Endpoint].self)
        let server = DNSServer(settings: settings, store: store, identity: identity) { endpoints in
            show(endpoints, of: settings, lacking: [])
            announce.yield(endpoints)
        }
        statistics.replace(with: server)
        // Cancelled when the server ends and this scope is left.
        async let _ = NameserverLog(settings: settings, logger: logger).follow(server)
        return await withTaskGroup(of: NameserverError?.self) { group in
            group.addTask {
                defer { announce.finish() }
                do throws(NameserverError) { try await server.run() } catch { return error }
                return nil
            }
            if let endpoints = await bound.first(where: { _ in true }) {
                record.recordAnswering(at: settings.endpoints)
                group.addTask {
                    await watchAddresses(endpoints, of: settings)
                    return nil
                }
            }
            defer { group.cancelAll() }
            return await group.next() ?? nil
        }
    }

    /// Reports addresses that the host loses: their sockets stay open without an error, and work
    /// again if the address returns. Returns when the server should move to other addresses.
    private func watchAddresses(_ endpoints: [Endpoint], of settings: NameserverSettings) async {
        var wanted = settings.endpoints
        var last: (lacking: [Endpoint], hosts: [UInt8]?) = ([], nil)
        while true {
            await Task.pause(untilBeat: Beat.interval)
            guard !Task.isCancelled else { return }
            let lacking = endpoints.filter { LocalHost.lacks($0.address) }
            let hosts = try? FileContent(path: "/etc/hosts", maximumOctets: 1 << 20).octets
            // Only then, since outside Proxmox the lookup may wait for a resolver.
            if (lacking, hosts) != last { wanted = presentSettings()?.endpoints ?? wanted }
            if wanted != settings.endpoints,
                !wanted.contains(where: { LocalHost.lacks($0.address) })
            {
                return
            }
            if lacking != last.lacking { show(endpoints, of: settings, lacking: lacking) }
            last = (lacking, hosts)
        }
    }

    /// Updates the status and the log with the endpoints that are bound, those for TLS last.
    private func show(_ endpoints: [Endpoint], of settings: NameserverSettings, lacking: [Endpoint])
    {
        let names = endpoints.enumerated().filter { !lacking.contains($0.element) }.map {
            $0.offset < settings.endpoints.count ? "\($0.element)" : "\($0.element) TLS"
        }
        let problems = lacking.prefix(1).map {
            NameserverListening(lacking: $0, followsHost: followsHost).problem
        }
        parts.update { $0.nameserver = .init(endpoints: names) }
        parts.set(problems, of: .nameServer)
        for problem in problems { logger.error("\(problem)") }
        for name in names { logger.notice("DNS answers", metadata: ["endpoint": "\(name)"]) }
    }
}
