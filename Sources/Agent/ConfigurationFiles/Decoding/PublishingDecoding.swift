import Inventory
import SettingsSchema

/// Decodes the settings of DNS providers, the brake, the control socket and metrics.
extension ConfigurationDecoder {
    /// Decodes `[dns.powerdns]`; `nil` if PowerDNS is not configured or lacks a valid URL.
    mutating func decodePowerDNS(_ dns: ConfigurationSection) -> Configuration.PowerDNS? {
        guard names("powerdns", in: dns) else { return nil }
        let section = dns.section("powerdns")
        let key = secret(.powerDNSKey, in: section)
        if key == nil {
            require(section, "api_key", or: ["api_key_file"], remedy(forMissing: .powerDNSKey))
        }
        guard let url = powerDNSURL(section) else { return nil }
        var server = Configuration.PowerDNS(url: url, key: key)
        ConfigurationKey.powerDNS.read(section, into: &server)
        server.trust = serverTrust(section)
        server.view = zoneView(section)
        return server
    }

    /// Whether `[dns]` enables the provider, by a subsection or by its `provider` key.
    private func names(_ provider: String, in dns: ConfigurationSection) -> Bool {
        dns.has(provider) || dns.text("provider")?.asciiLowercased == provider
    }

    /// Reads the PowerDNS API's URL. Plain HTTP is allowed, since the API has no TLS of its own,
    /// but gives a warning for a remote server, since others could read the key.
    private mutating func powerDNSURL(_ section: ConfigurationSection) -> String? {
        require(section, "url", "give the API's base URL, such as http://127.0.0.1:8081")
        guard let text = section.text("url") else { return nil }
        // No other version of the API exists, and no proxy's path ends like one.
        guard let url = BaseURL(withPath: text), !url.text.dropLast().hasSuffix("/api/v") else {
            report(section, "url", BaseURL.wanted(text, example: "http://127.0.0.1:8081"))
            return nil
        }
        if !url.isEncrypted, !url.isLoopback, section.boolean("insecure") != true {
            warn(
                section, "url",
                "\(url.origin) carries the key in the clear; put a TLS proxy in front of it and "
                    + "write https://, or set insecure = true if the network is yours alone")
        }
        if url.isEncrypted, section.boolean("insecure") == true {
            warnOfInsecure(section, exposing: "key")
        }
        return url.text
    }

    /// Decodes `[dns.rfc2136]`; `nil` if it is not configured or lacks a valid server.
    mutating func decodeDynamicUpdate(
        _ dns: ConfigurationSection, keys: [Configuration.Transfer.Key]
    ) -> Configuration.DynamicUpdate? {
        guard names("rfc2136", in: dns) else { return nil }
        let section = dns.section("rfc2136")
        require(section, "server", "give the primary's address, such as 192.0.2.53")
        guard let text = section.text("server") else { return nil }
        guard var server = Self.updateServer(text) else {
            report(
                section, "server",
                "found \"\(text)\", wanted an address or a name, such as 192.0.2.53, "
                    + "[2001:db8::53]:53 or ns1.example.com")
            return nil
        }
        if let text = section.text("key") {
            server.key = knownKey(text, among: keys, section, "key")
        } else if !section.has("key") {
            warn(
                section, "key",
                "missing, so anybody on the network path can forge updates and their answers; name "
                    + "a TSIG key from [nameserver.keys]")
        }
        server.view = zoneView(section)
        ConfigurationKey.dynamicUpdate.read(section, into: &server)
        return server
    }

    /// Parses the address or host name of an RFC 2136 server, with an optional port.
    private static func updateServer(_ text: String) -> Configuration.DynamicUpdate? {
        if let address = Endpoint(text, defaultPort: 53) {
            guard !address.isWildcard, address.port != 0 else { return nil }
            return Configuration.DynamicUpdate(host: "\(address.address)", port: address.port)
        }
        guard let (host, port) = HostAndPort.split(text[...]), HostAndPort.isHost(host),
            port != 0
        else { return nil }
        return Configuration.DynamicUpdate(host: String(host), port: port ?? 53)
    }

    /// `[control]`. Under systemd, the socket is in the unit's runtime directory by default.
    mutating func decodeControl(_ section: ConfigurationSection) -> Configuration.Control {
        var control = Configuration.Control()
        if let directory = surroundings.environment["RUNTIME_DIRECTORY"],
            directory.hasPrefix("/"), !directory.contains(":")
        {
            control.socket = "\(directory)/control.sock"
        }
        if let path = absolutePath(section, "socket") {
            // A unix socket's path has at most 107 octets (unix(7)).
            if path.utf8.count > 107 {
                report(
                    section, "socket",
                    "\(path) is longer than the 107 bytes that a socket allows; "
                        + "choose a shorter path")
            }
            control.socket = path
        }
        control.group = section.text("group")
        return control
    }

    /// Returns the listen address from `[metrics]`; `nil` if metrics are off or it is invalid.
    mutating func decodeMetrics(_ section: ConfigurationSection) -> Endpoint? {
        guard section.boolean("enabled") ?? true else { return nil }
        guard let text = section.text("listen") else { return Configuration.usualMetrics }
        let port = Configuration.usualMetrics.port
        guard let address = Endpoint(text, defaultPort: port) else {
            report(section, "listen", "found \"\(text)\", wanted an address such as 127.0.0.1:9553")
            return nil
        }
        return address
    }
}
