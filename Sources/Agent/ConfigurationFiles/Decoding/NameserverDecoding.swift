import Documents
import Inventory

extension ConfigurationDecoder {
    /// `[nameserver]`.
    mutating func decodeNameserver(_ section: ConfigurationSection) -> Configuration.Nameserver {
        var nameserver = Configuration.Nameserver()
        nameserver.isEnabled = section.boolean("enabled") ?? true
        nameserver.listen = listenAddresses(section, defaultPort: 53)
        nameserver.workers = section.integer("workers") ?? nameserver.workers
        nameserver.udpSizeOctets = section.integer("udp_size") ?? nameserver.udpSizeOctets
        nameserver.tcpConnections = section.integer("tcp_connections") ?? nameserver.tcpConnections
        nameserver.tcpConnectionsPerClient =
            section.integer("tcp_connections_per_client") ?? nameserver.tcpConnectionsPerClient
        nameserver.tcpIdleTimeout = section.seconds("tcp_idle_timeout") ?? nameserver.tcpIdleTimeout
        decodeAnswers(section, into: &nameserver)
        nameserver.dnstap = decodeDnstap(section.section("dnstap"))
        nameserver.tls = decodeTLS(section.section("tls"), beside: nameserver.listen)
        nameserver.transfer = decodeTransfer(section)
        checkTransfersOverTLS(nameserver, section)
        return nameserver
    }

    private mutating func decodeAnswers(
        _ section: ConfigurationSection, into nameserver: inout Configuration.Nameserver
    ) {
        nameserver.usesCookies = section.boolean("cookies") ?? nameserver.usesCookies
        nameserver.responseRate = section.integer("response_rate") ?? nameserver.responseRate
        nameserver.responseSlip = section.integer("response_slip") ?? nameserver.responseSlip
        nameserver.limitsPrivateClients =
            section.boolean("response_rate_private") ?? nameserver.limitsPrivateClients
        nameserver.holdsPrivateZones =
            section.boolean("private_reverse") ?? nameserver.holdsPrivateZones
        nameserver.identity = shortText(section, "identity")
        nameserver.version = shortText(section, "version")
        nameserver.querySampleInterval =
            section.integer("query_log") ?? nameserver.querySampleInterval
    }

    /// Reads a text that is short enough for an answer.
    private mutating func shortText(_ section: ConfigurationSection, _ key: String) -> String {
        let text = section.text(key) ?? ""
        guard text.utf8.count <= Configuration.Nameserver.maximumTextOctets else {
            report(
                section, key,
                "found \(text.utf8.count) bytes, wanted at most "
                    + "\(Configuration.Nameserver.maximumTextOctets)")
            return ""
        }
        return text
    }

    /// The valid addresses of `listen` with their lines. Others, and repeated ones, are reported.
    mutating func listenEndpoints(
        _ section: ConfigurationSection, defaultPort: UInt16
    ) -> [(address: Endpoint, line: Int)] {
        var found: [(address: Endpoint, line: Int)] = []
        for (text, line) in section.texts("listen") {
            guard let address = Endpoint(text, defaultPort: defaultPort) else {
                report(
                    section, "listen", line: line,
                    "found \"\(text)\", wanted an address such as 192.0.2.1:\(defaultPort) or "
                        + "[2001:db8::1]:\(defaultPort)")
                continue
            }
            if found.contains(where: { $0.address == address }) {
                report(section, "listen", line: line, "\(address) is listed twice")
            }
            found.append((address, line))
        }
        return found
    }

    mutating func listenAddresses(
        _ section: ConfigurationSection, defaultPort: UInt16
    ) -> [Endpoint]? {
        guard let elements = section.elements("listen") else { return nil }
        let found = listenEndpoints(section, defaultPort: defaultPort)
        for (address, line) in found where address.isWildcard {
            warn(
                section, "listen", line: line,
                "\(address) means every address of this host, guests' bridges included, and "
                    + "conflicts with any other resolver; give the management address")
        }
        if elements.isEmpty {
            report(
                section, "listen",
                "found an empty list; remove it, or "
                    + (defaultPort == 53 ? "set enabled = false" : "remove the whole section"))
        }
        return found.map(\.address)
    }
}
