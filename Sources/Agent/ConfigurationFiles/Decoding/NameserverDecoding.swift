import Inventory
import NameserverOptions
import SettingsSchema

extension ConfigurationDecoder {
    /// Decodes `[nameserver]` and its subsections.
    mutating func decodeNameserver(_ section: ConfigurationSection) -> Configuration.Nameserver {
        var nameserver = Configuration.Nameserver()
        ConfigurationKey.nameserver.read(section, into: &nameserver)
        nameserver.listen = listenAddresses(section, defaultPort: 53)
        nameserver.answers.identity = shortText(section, "identity")
        nameserver.answers.version = shortText(section, "version")
        nameserver.dnstap = decodeDnstap(section.section("dnstap"))
        nameserver.tls = decodeTLS(section.section("tls"), beside: nameserver.listen)
        nameserver.transfer = decodeTransfer(section)
        checkTransfersOverTLS(nameserver, section)
        return nameserver
    }

    /// Reads the server's identity or version string, and reports one too long for a DNS answer.
    private mutating func shortText(_ section: ConfigurationSection, _ key: String) -> [UInt8] {
        let text = section.text(key) ?? ""
        guard text.utf8.count <= AnswerSettings.maximumTextOctets else {
            report(
                section, key,
                "found \(text.utf8.count) bytes, wanted at most "
                    + "\(AnswerSettings.maximumTextOctets)")
            return []
        }
        return Array(text.utf8)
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
