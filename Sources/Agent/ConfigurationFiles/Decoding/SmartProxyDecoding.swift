import Documents
import Inventory
import SettingsSchema

/// Decodes `[smart_proxy]`.
extension ConfigurationDecoder {
    /// Decodes the Smart Proxy's settings; `nil` if it is off, though they are still checked.
    mutating func decodeSmartProxy(
        _ section: ConfigurationSection
    ) -> Configuration.SmartProxy? {
        var proxy = Configuration.SmartProxy()
        proxy.listen = addresses(section, "listen", port: 8443)
        proxy.httpListen = addresses(section, "http_listen", port: 8000) ?? []
        proxy.trustedHosts = section.elements("trusted_hosts").map { elements in
            Set(elements.compactMap { $0.text?.asciiLowercased })
        }
        if section.has("modules") {
            proxy.modules = Set(section.sortedTexts("modules").map(\.asciiLowercased))
            for name in proxy.modules.subtracting(Configuration.SmartProxy.moduleNames).sorted() {
                report(
                    section, "modules",
                    "found \"\(name)\", wanted some of "
                        + Configuration.SmartProxy.moduleNames.sorted().joined(separator: ", "))
            }
        }
        proxy.version = version(section) ?? proxy.version
        proxy.dialect = section.text("ipam_dialect")?.asciiLowercased ?? proxy.dialect
        ConfigurationKey.smartProxy.read(section, into: &proxy)
        decodeDHCP(section.section("dhcp"), into: &proxy)
        proxy.networks = networks(of: section.section("networks"))
        let isEnabled = section.boolean("enabled") ?? false
        proxy.files = files(section, areNeeded: isEnabled && needsTLS(proxy))
        if isEnabled { closeTLSWithoutTrustedHosts(section, &proxy) }
        return isEnabled ? proxy : nil
    }

    /// Foreman's CA also signs every managed host, so a certificate alone proves nothing. This is
    /// no error, since the agent's other parts have to run.
    private mutating func closeTLSWithoutTrustedHosts(
        _ section: ConfigurationSection, _ proxy: inout Configuration.SmartProxy
    ) {
        guard proxy.trustedHosts == nil, proxy.files != nil, proxy.listen != [] else { return }
        proxy.listen = []
        proxy.files = nil
        warn(
            section, "trusted_hosts",
            "missing, so the Smart Proxy serves no HTTPS; give the name in Foreman's client "
                + "certificate, such as [\"foreman.example.com\"]")
    }

    /// TLS is not needed if only `http_listen` is given.
    private func needsTLS(_ proxy: Configuration.SmartProxy) -> Bool {
        proxy.listen != nil || proxy.httpListen.isEmpty
    }

    private mutating func decodeDHCP(
        _ section: ConfigurationSection, into proxy: inout Configuration.SmartProxy
    ) {
        proxy.hostsDirectory = absolutePath(section, "hosts_directory")
        proxy.optionsDirectory = absolutePath(section, "options_directory")
        proxy.leaseFiles = values(section, "lease_files", wanted: "an absolute path") {
            $0.hasPrefix("/") ? $0 : nil
        }
    }

    /// Reads the version to report to Foreman. It must begin with MAJOR.MINOR, which Foreman
    /// compares.
    private mutating func version(_ section: ConfigurationSection) -> String? {
        guard let text = section.text("version") else { return nil }
        let parts = text.split(separator: ".", omittingEmptySubsequences: false)
        guard parts.count >= 2, parts.prefix(2).allSatisfy({ UInt16($0) != nil }),
            text.utf8.allSatisfy({ (0x21...0x7E).contains($0) })
        else {
            report(section, "version", "found \"\(text)\", wanted a version such as 3.13.0")
            return nil
        }
        return text
    }

    private mutating func files(
        _ section: ConfigurationSection, areNeeded: Bool
    ) -> Configuration.SmartProxy.Files? {
        let names = ["certificate_file", "key_file", "ca_file"]
        let paths = names.compactMap { section.text($0) }.map(absolutePath)
        guard paths.count == names.count else {
            for name in names where !section.has(name) && areNeeded {
                reportMissing(
                    section, name,
                    "name the PEM file, see /usr/share/doc/pipam/integrations/foreman.md")
            }
            return nil
        }
        return Configuration.SmartProxy.Files(
            certificate: paths[0], key: paths[1], caCertificates: paths[2])
    }

    private mutating func addresses(
        _ section: ConfigurationSection, _ key: String, port: UInt16
    ) -> [Endpoint]? {
        guard section.has(key) else { return nil }
        return values(section, key, wanted: "an address such as 192.0.2.1:\(port)") {
            Endpoint($0, defaultPort: port)
        }
    }

    private mutating func networks(
        of section: ConfigurationSection
    ) -> [Network] {
        var networks: [Network] = []
        for entry in section.entries {
            guard let cidr = CIDR(entry.key) else {
                report(
                    section, entry.key, line: entry.line,
                    "found \"\(entry.key)\", wanted a network such as 10.0.5.0/24")
                continue
            }
            let own = section.section(entry.key)
            var network = Network(cidr)
            network.gateways = hostAddresses(own, "routers", in: cidr)
            network.nameServers = hostAddresses(own, "name_servers", in: nil)
            network.domain = own.text("domain")
            network.group = own.text("group")
            network.summary = own.text("description") ?? ""
            let bounds = hostAddresses(own, "range", in: cidr)
            if bounds.count == 2, let range = AddressRange(first: bounds[0], last: bounds[1]) {
                network.ranges = [range]
            } else if own.has("range") {
                report(
                    own, "range",
                    "give two addresses of this network, the lower one first")
            }
            networks.append(network)
        }
        return networks.sorted { $0.prefix < $1.prefix }
    }
}

extension ConfigurationFile.Loaded {
    /// The warning that the Smart Proxy serves no HTTPS for lack of `trusted_hosts`.
    package var smartProxyGap: ConfigurationWarning? {
        guard configuration.cluster.role == .full else { return nil }
        return warnings.first { $0.key?.lowercased() == "smart_proxy.trusted_hosts" }
    }
}
