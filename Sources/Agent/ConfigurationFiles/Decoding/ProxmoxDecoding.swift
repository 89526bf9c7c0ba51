import Documents
import Inventory
import OpenSSL
import SettingsSchema

extension ConfigurationDecoder {
    /// Decodes `[proxmox]`. The section is optional for a witness, and for a host that has an
    /// observer, shared settings or an empty configuration file.
    mutating func decodeProxmox(_ own: ConfigurationSection) -> Configuration.Proxmox {
        let (section, followed) = withClusterAccess(own)
        var proxmox = Configuration.Proxmox()
        let isOptional =
            configuration.cluster.role == .witness || saysNothing || sharesSettings
            || configuration.observerSocket != nil || surroundings.isProxmoxHost
        proxmox.routingDomains = routingDomains(section.section("routing_domains"))
        // Routing domains are needed whatever the source of the guests is.
        let asksNobody = section.entries.count == (section.has("routing_domains") ? 1 : 0)
        if isOptional, asksNobody { return proxmox }
        ConfigurationKey.proxmox.read(section, into: &proxmox)
        proxmox.caFile = section.text("ca_file").map(absolutePath)
        proxmox.urls = proxmoxURLs(section, isInsecure: proxmox.isInsecure)
        let found = foundSecret(.proxmoxToken, in: section)
        proxmox.tokenSecret = found?.secret
        proxmox.tokenID = tokenID(section, besideSecret: found?.owner) ?? ""
        proxmox.fingerprints = fingerprints(section, shownBy: "pvenode cert info")
        proxmox.hostFingerprints = followed.map(\.octets)
        require(section, "url", "give the API's base URL, such as https://pve1:8006")
        if proxmox.tokenSecret == nil {
            require(
                section, "token_uuid", or: ["token_uuid_file"],
                "give the API token's secret in token_uuid_file, the environment variable "
                    + "\(SecretKey.proxmoxToken.variable) or the systemd credential "
                    + SecretKey.proxmoxToken.credential)
        }
        if proxmox.isInsecure {
            warnOfInsecure(section, exposing: "token")
        }
        return proxmox
    }

    private mutating func proxmoxURLs(
        _ section: ConfigurationSection, isInsecure: Bool
    ) -> [String] {
        var urls: [String] = []
        for (text, line) in section.texts("url") {
            guard let url = BaseURL(text) ?? BaseURL.ofProxmox(text) else {
                report(
                    section, "url", line: line,
                    BaseURL.wanted(text, example: "https://pve1:8006"))
                continue
            }
            if !url.isEncrypted && !url.isLoopback && !isInsecure {
                report(
                    section, "url", line: line,
                    "\(url.text) would carry the token in the clear; write https://, or set "
                        + "insecure = true")
            }
            if !urls.contains(url.text) { urls.append(url.text) }
        }
        if section.elements("url")?.isEmpty == true {
            report(section, "url", "found an empty list, wanted at least one base URL")
        }
        return urls
    }

    /// Reads the API token's ID, `user@realm!name`. It may be given whole, in three keys as for the
    /// earlier Go program, or pasted with the secret. No message quotes these values, since the
    /// secret may be among them by mistake.
    private mutating func tokenID(
        _ section: ConfigurationSection, besideSecret written: String?
    ) -> String? {
        if !section.has("token_id"), let written, Self.isTokenID(written) { return written }
        let id = tokenID(section)
        if let id, let written, id != written {
            report(
                section, "token_id",
                "differs from the token that is given with the secret; remove this line, or give "
                    + "the secret of this token")
        }
        return id
    }

    private mutating func tokenID(_ section: ConfigurationSection) -> String? {
        require(section, "token_id", "give it as user@realm!name")
        guard let given = section.text("token_id") else { return nil }
        guard !given.contains("=") else {
            report(
                section, "token_id",
                "has a '=' in it; give user@realm!name here, and the secret after the '=' as "
                    + "token_uuid")
            return nil
        }
        let user = [section.text("user"), section.text("realm")].compactMap(\.self)
            .joined(separator: "@")
        var whole = given
        if !given.contains("!"), !user.isEmpty {
            whole = "\(user)!\(given)"
        } else if !user.isEmpty, !given.hasPrefix("\(user)!"), !given.hasPrefix("\(user)@") {
            report(
                section, "token_id",
                "names another user than the keys user and realm do; remove those two keys")
            return nil
        }
        guard Self.isTokenID(whole) else {
            report(
                section, "token_id",
                "is not a token; give it as user@realm!name, or give user and realm too")
            return nil
        }
        return whole
    }

    /// Whether it has user, realm and name in printable ASCII without separators.
    private static func isTokenID(_ text: String) -> Bool {
        let halves = text.split(separator: "!", omittingEmptySubsequences: false)
        guard halves.count == 2, let at = halves[0].lastIndex(of: "@") else { return false }
        let parts = [halves[0][..<at], halves[0][halves[0].index(after: at)...], halves[1]]
        return parts.allSatisfy { part in
            !part.isEmpty && part.utf8.count <= 128
                && part.utf8.allSatisfy { (0x21...0x7E).contains($0) && !"=:/".utf8.contains($0) }
        }
    }

    /// Decodes `fingerprint`, the SHA-256 of each pinned certificate; none without the key.
    mutating func fingerprints(
        _ section: ConfigurationSection, shownBy command: String
    ) -> [[UInt8]] {
        let wanted =
            "wanted the SHA-256 of a certificate, 32 bytes such as AB:CD:...; \(command) shows it"
        if section.elements("fingerprint")?.isEmpty == true {
            report(section, "fingerprint", "found an empty list, \(wanted)")
        }
        let texts = section.texts("fingerprint")
        var pinned: [[UInt8]] = []
        for (number, (text, line)) in zip(1..., texts) {
            // OpenSSL prints "sha256 Fingerprint=" before it.
            let value = text.split(separator: "=").last ?? ""
            let digits = Array(value.utf8.filter { $0 != UInt8(ascii: ":") })
            let octets = stride(from: 0, to: digits.count, by: 2).compactMap { start in
                UInt8(String(decoding: digits[start...].prefix(2), as: UTF8.self), radix: 16)
            }
            if digits.count == 64, octets.count == 32 {
                pinned.append(octets)
            } else {
                let place = texts.count > 1 ? "item \(number) of the list: " : ""
                report(section, "fingerprint", line: line, place + wanted)
            }
        }
        if !pinned.isEmpty, section.boolean("insecure") == true {
            report(section, "fingerprint", "has no effect with insecure = true; remove one")
        }
        return pinned
    }

    mutating func warnOfInsecure(_ section: ConfigurationSection, exposing secret: String) {
        warn(
            section, "insecure",
            "the server's certificate is not checked, so anybody on the network path can read "
                + "the \(secret); give fingerprint or ca_file instead")
    }

    private mutating func routingDomains(
        _ section: ConfigurationSection
    ) -> [String: RoutingDomain] {
        var domains: [String: RoutingDomain] = [:]
        for entry in section.entries {
            guard let text = entry.node.text else { continue }
            if let domain = RoutingDomain(spelled: text) {
                domains[entry.key] = domain
            } else {
                report(section, entry.key, line: entry.line, Self.wantedRoutingDomain(text))
            }
        }
        return domains
    }

    /// The message for a text that is no routing domain.
    static func wantedRoutingDomain(_ text: String) -> String {
        "found \"\(text.prefix(80))\", wanted a name of 1...64 characters"
    }

    /// The path itself if it is absolute, else below the directory of the configuration file.
    func absolutePath(_ path: String) -> String {
        guard !path.hasPrefix("/"), let slash = surroundings.path.lastIndex(of: "/") else {
            return path
        }
        return surroundings.path[...slash] + path
    }
}
