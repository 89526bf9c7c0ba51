import AgentStatus
import ConfigurationFiles
import GuardedFiles
import Inventory
import Logging
import Nameserver
import Problems
import ServiceLifecycle
import StateStorage
import Threads

/// Answers DNS until the agent stops. If it cannot listen at an endpoint, for example because the
/// port is taken or the address is missing, it reports that and tries again. The other endpoints
/// and the rest of the agent work meanwhile.
struct NameserverService: Service {
    /// The configuration that the agent was started with.
    let configuration: Configuration
    /// The name server's settings, with the addresses that the host had at the agent's start.
    let firstSettings: NameserverSettings
    let store: ZoneStore
    /// The certificate of DNS over TLS.
    let identity: ServedIdentity
    let parts: PartStatus
    let statistics: StatisticsSource
    let failures: OngoingFailures
    let logger: Logger
    /// Returns when there are zones to answer from.
    var restored: @Sendable () async -> Void = {}

    /// Whether the server listens at the addresses of the host's name, as without
    /// `nameserver.listen`.
    private var followsHost: Bool { configuration.nameserver.listen == nil }

    func run() async throws {
        await cancelWhenGracefulShutdown {
            await restored()
            var settings = firstSettings
            var record = DNSPortRecord(
                dataDirectory: configuration.dataDirectory, followsHost: followsHost)
            while !Task.isCancelled {
                if await !attempt(settings, &record) { await Task.pause(for: Beat.interval) }
                if !Task.isCancelled { settings = presentSettings() ?? settings }
            }
        }
    }

    /// The settings with the host's current addresses; `nil` while the host's name has no address.
    private func presentSettings() -> NameserverSettings? {
        try? NameserverSettings(configuration)
    }

    /// Serves until the task is cancelled or a new server is needed. Returns `false` after it has
    /// reported a problem of the whole server.
    private func attempt(_ settings: NameserverSettings, _ record: inout DNSPortRecord) async
        -> Bool
    {
        let server = DNSServer(settings: settings, store: store, identity: identity)
        statistics.replace(with: server)
        // Cancelled when the server ends and this scope is left.
        async let _ = NameserverLog(settings: settings, failures: failures, logger: logger).follow(
            server)
        do {
            try await server.run { listeners throws(NameserverError) in
                try await tend(listeners, of: settings, &record)
            }
            return true
        } catch {
            show(answering: [], [NameserverListening(error)])
            return false
        }
    }

    /// Opens endpoints as they become possible. Reports addresses that the host loses: their
    /// sockets stay open without an error, and work again if the address returns.
    private func tend(
        _ listeners: Listeners, of settings: NameserverSettings, _ record: inout DNSPortRecord
    ) async throws(NameserverError) {
        var wanted = settings.endpoints
        var last: (lacking: [Endpoint], hosts: [UInt8]?) = ([], nil)
        while true {
            guard let faults = await openMissing(listeners, &record),
                try await listeners.startNotifying()
            else { return }
            let lacking = listeners.places.compactMap(\.bound).filter {
                LocalHost.lacks($0.address)
            }
            let names = listeners.places.compactMap { place in
                place.bound.flatMap {
                    lacking.contains($0) ? nil : "\($0)\(place.isTLS ? " TLS" : "")"
                }
            }
            show(
                answering: names,
                faults + lacking.map { .init(lacking: $0, followsHost: followsHost) })
            try await listeners.pause()
            guard !Task.isCancelled else { return }
            let hosts = try? FileContent(path: "/etc/hosts", maximumOctets: 1 << 20).octets
            // Only then, since outside Proxmox the lookup may wait for a resolver.
            if !faults.isEmpty || (lacking, hosts) != last {
                wanted = presentSettings()?.endpoints ?? wanted
            }
            if wanted != settings.endpoints,
                listeners.openEndpoints.isEmpty
                    || wanted.contains(where: { !LocalHost.lacks($0.address) })
            {
                return
            }
            last = (lacking, hosts)
        }
    }

    /// Tries to bind each endpoint that is not open yet, and returns the failures. `nil` if an
    /// endpoint that is already open has to be given up to another program.
    private func openMissing(_ listeners: Listeners, _ record: inout DNSPortRecord) async
        -> [NameserverListening]?
    {
        let missing = listeners.places.enumerated().filter { $1.bound == nil }
        guard !missing.isEmpty else { return [] }
        var faults: [NameserverListening] = []
        for (index, place) in missing {
            var failure: NameserverError?
            if record.yielded(among: [place.endpoint]) == nil {
                do { try await listeners.open(index) } catch { failure = error }
            }
            if case .endpointInUse(let endpoint, _) = failure { record.recordInUse(endpoint) }
            if let endpoint = record.yielded(among: [place.endpoint]) {
                faults.append(.init(yielding: endpoint, record: record.path))
            } else if case .addressNotHere(let endpoint, _) = failure, !place.isTLS {
                faults.append(.init(lacking: endpoint, followsHost: followsHost))
            } else if let failure {
                faults.append(.init(failure))
            }
        }
        guard record.yielded(among: listeners.openEndpoints) == nil else { return nil }
        record.recordAnswering(at: listeners.openEndpoints)
        return faults
    }

    /// Brings status and log up to date.
    private func show(answering names: [String], _ faults: [NameserverListening]) {
        let former = parts.current.nameserver?.endpoints ?? []
        let isNews = parts.set(faults.map(\.problem), of: .nameServer)
        guard isNews || names != former else { return }
        parts.update {
            $0.nameserver = .init(endpoints: names, taken: faults.first?.taken)
            $0.nameserver?.hasYielded = faults.contains(where: \.isYielding)
        }
        for fault in faults where isNews {
            logger.error(
                "\(fault.problem)\(fault.isYielding ? "" : ", retrying every \(Beat.interval)")")
        }
        for name in names where !former.contains(name) {
            logger.notice("DNS answers", metadata: ["endpoint": "\(name)"])
        }
    }
}
