package import ConfigurationFiles
import Glibc
import Inventory
package import Nameserver
import ZonePublishing

extension NameserverSettings {
    /// The settings of the name server; `nil` if it is disabled.
    ///
    /// Throws if no address is configured and none is found for this host.
    package init?(_ configuration: Configuration) throws(ManagementAddressError) {
        let nameserver = configuration.nameserver
        guard nameserver.isEnabled else { return nil }
        let endpoints: [Endpoint]
        if let listen = nameserver.listen {
            endpoints = Self.endpoints(listen)
        } else {
            endpoints = try LocalHost.managementAddresses().map { Endpoint(address: $0, port: 53) }
        }
        self.init(endpoints: endpoints)
        workersPerEndpoint = nameserver.workers
        payloadOctets = nameserver.udpSizeOctets
        tcp = nameserver.tcp
        answers = nameserver.answers
        transfer = TransferSettings(nameserver.transfer)
        dnstap = nameserver.dnstap.map { DnstapSettings($0) }
        tls = nameserver.tls.map { secure in
            var tls = TLS(
                endpoints: secure.listen.map(Self.endpoints)
                    ?? Self.secureEndpoints(beside: endpoints))
            tls.connections = secure.connections
            tls.handshakeTimeout = secure.handshakeTimeout
            return tls
        }
    }

    /// The endpoints to listen on. `::` also stands for all IPv4 addresses, as in most servers,
    /// unless the list has an IPv4 address with the same port.
    private static func endpoints(_ endpoints: [Endpoint]) -> [Endpoint] {
        let portsOfIPv4 = Set(endpoints.filter { !$0.isIPv6 }.map(\.port))
        return endpoints.flatMap { endpoint in
            let isAlone =
                endpoint.address == .v6(IPv6Address(high: 0, low: 0))
                && !portsOfIPv4.contains(endpoint.port)
            let other = Endpoint(address: .v4(IPv4Address(bits: 0)), port: endpoint.port)
            return isAlone ? [other, endpoint] : [endpoint]
        }
    }

    /// The same addresses with the port of DNS over TLS (RFC 7858 section 3.1), without duplicates.
    private static func secureEndpoints(beside plain: [Endpoint]) -> [Endpoint] {
        var seen: Set<IPAddress> = []
        let addresses = plain.map(\.address).filter { seen.insert($0).inserted }
        return addresses.map { Endpoint(address: $0, port: 853) }
    }
}

extension DnstapSettings {
    fileprivate init(_ configuration: Configuration.Dnstap) {
        self.init(socketPath: configuration.socket)
        sampleInterval = configuration.sampleInterval
        messages = Set(configuration.messages.map { $0 == .query ? .query : .response })
    }
}
