import AddressAllocation
import AgentStatus
import ClusterMembership
import ConfigurationFiles
import HTTPServer
import Inventory
import Logging
import Problems
import Provisioning
import ServiceLifecycle
import SmartProxy
import StateStorage

/// The services for Foreman on this host.
extension Agent {
    /// The Smart Proxy's servers and background tasks; empty if it is off. Throws if no address is
    /// configured or found for this host.
    func smartProxyServices() throws(ManagementAddressError) -> [any Service] {
        guard let proxy = loaded.configuration.smartProxy else { return [] }
        let provisioning = HostProvisioning(
            claims: AddressClaims(stateStore: stateStore, servers: addressServers),
            stateStore: stateStore, configured: proxy.networks,
            leases: DHCPLeaseFiles(proxy.leaseFiles), probe: proxy.probe,
            routers: { KernelRoutes.routers() })
        var services: [any Service] = []
        let certificates = proxy.files.map {
            ProxyCertificates($0, report: reporter(of: .smartProxyCertificates, "certificates"))
        }
        if let certificates { services.append(certificates) }
        let settings = try SmartProxySettings(proxy)
        services += servers(provisioning, settings, certificates)
        if !proxy.leaseFiles.isEmpty {
            services.append(
                LeaseWatch(provisioning: provisioning, changed: reservationsChanged.forLeases))
        }
        if let directory = proxy.hostsDirectory {
            services.append(
                DHCPHostFiles(
                    hostsDirectory: directory, optionsDirectory: proxy.optionsDirectory,
                    stateStore: stateStore, loading: cluster.loading,
                    changed: reservationsChanged.forFiles,
                    report: reporter(of: .dhcpFiles, "DHCP")))
        }
        return services
    }

    /// Creates one Smart Proxy server for each endpoint.
    private func servers(
        _ provisioning: HostProvisioning, _ settings: SmartProxySettings,
        _ certificates: ProxyCertificates?
    ) -> [any Service] {
        parts.update { $0.smartProxy = .init() }
        let noTLS = ListenerTLS(handshakeTimeout: .zero) { nil }
        let server = SmartProxyServer(
            service: provisioning, settings: settings, tls: certificates?.tls ?? noTLS,
            log: proxyLog,
            logger: logger,
            isReady: { await cluster.loading.wait(within: ClusterRuntime.loadingTimeout) },
            holder: { PortHolder.name(ofTCPPort: $0) }
        ) { endpoint, isTLS in
            let place = "\(isTLS ? "https" : "http")://\(endpoint)"
            parts.update { $0.smartProxy?.endpoints.append(place) }
            // Listening works now, so the last problem is over. That of another endpoint is set
            // again when it is tried again.
            parts.set([], of: .smartProxy)
            logger.notice("Smart Proxy answers", metadata: ["endpoint": "\(place)"])
        }
        return server.separated.map { server in
            PersistentService(
                service: server,
                report: { parts.set([Problem(.smartProxyDown, error: $0)], of: .smartProxy) },
                logger: logger)
        }
    }

    /// Sets the problem of a part after each attempt, and logs when it begins and ends.
    private func reporter(
        of owner: ProblemRegistry.Owner, _ part: String
    ) -> @Sendable ((any Error)?) -> Void {
        { [parts, logger] error in
            let problems = error.map { [Problem(.smartProxyFiles, error: $0)] } ?? []
            guard parts.set(problems, of: owner) else { return }
            if let error {
                logger.error("Smart Proxy: \(error)")
            } else {
                logger.notice("Smart Proxy: \(part) can be used again")
            }
        }
    }
}

extension SmartProxyServer.Failure: RemediableError {}

extension SmartProxySettings {
    /// Throws if no address is configured and none is found for this host.
    init(_ proxy: Configuration.SmartProxy) throws(ManagementAddressError) {
        self.init()
        if let listen = proxy.listen {
            httpsEndpoints = listen
        } else if proxy.files != nil {
            httpsEndpoints = try LocalHost.managementAddresses().map {
                Endpoint(address: $0, port: 8443)
            }
        }
        httpEndpoints = proxy.httpListen
        trustedHosts = proxy.trustedHosts
        modules = Set(proxy.modules.compactMap { ProxyModule(rawValue: $0) })
        version = proxy.version
        dialect = IPAMDialect(rawValue: proxy.dialect) ?? .plugin
    }
}

extension Configuration.SmartProxy {
    /// The check whether a device answers at an address before it is offered; `nil` if probing is
    /// off.
    var probe: DeviceProbe? {
        guard probes else { return nil }
        return { await AddressProbe.isAnswering($0) }
    }
}
