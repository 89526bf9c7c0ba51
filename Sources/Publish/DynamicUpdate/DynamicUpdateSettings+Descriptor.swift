package import ForeignZones
package import Inventory
import Planning
package import ProviderDescriptors
package import SettingsSchema

extension DynamicUpdateSettings: DNSDescriptor {
    package static let name = "rfc2136"
    package static let product = "the name server"
    package static let addressKey = "server"
    package static let exampleAddress = "10.0.0.53"
    package static let usesTSIG = true
    package static let keys =
        list.keys
        + ConfigurationKey.zoneSelection(in: section, zones: "(all)", hasPrivateAddresses: true)

    private static let list = SettingList(
        defaults: DynamicUpdateSettings(host: "", zones: []),
        [
            Setting(
                "dns.rfc2136.server", .text, default: "(none)",
                "The primary's address or name, with an optional port."),
            Setting(
                "dns.rfc2136.key", .text, default: "(none)", "The TSIG key, from nameserver.keys."),
            .autoApprove,
            Setting("dns.rfc2136.timeout", \.timeout, .seconds(1...60), "Timeout per batch."),
            .delay,
        ])

    /// Reads `[dns.rfc2136]`; empty without a valid server.
    package static func decode(
        _ section: ConfigurationSection, by decoder: inout some ProviderDecoder
    ) -> [Self] {
        decoder.require(section, "server", or: [], "give the primary's address, such as 192.0.2.53")
        guard let text = section.text("server") else { return [] }
        guard let (host, port) = hostAndPort(text) else {
            decoder.report(
                section, "server",
                "found \"\(text)\", wanted an address or a name, such as 192.0.2.53, "
                    + "[2001:db8::53]:53 or ns1.example.com")
            return []
        }
        var settings = Self(host: host, zones: [])
        settings.port = port
        if let signing = decoder.signingKey(section) {
            (settings.keyName, settings.key, settings.keyOrigin) = signing
        } else if !section.has("key") {
            decoder.warn(
                section, "key",
                "missing, so anybody on the network path can forge updates and their answers; name "
                    + "a TSIG key from [nameserver.keys]")
        }
        (settings.selection, settings.zones) = decoder.servedZones(section)
        list.read(section, into: &settings)
        return [settings]
    }

    /// Parses an address or a host name, with an optional port.
    private static func hostAndPort(_ text: String) -> (host: String, port: UInt16)? {
        if let endpoint = Endpoint(text, defaultPort: 53) {
            guard !endpoint.isWildcard, endpoint.port != 0 else { return nil }
            return ("\(endpoint.address)", endpoint.port)
        }
        guard let (host, port) = HostAndPort.split(text[...]), HostAndPort.isHost(host) else {
            return nil
        }
        return (String(host), port ?? 53)
    }

    package var address: String { place }
    package var secretOrigin: SecretOrigin? { keyName == nil ? nil : keyOrigin }

    /// Makes the provider, which keeps its marks at the server.
    package func makeProvider(marks: any MarkStore) -> DynamicUpdateProvider {
        DynamicUpdateProvider(self)
    }
}
