import Documents
import Inventory
import SettingsSchema
import TSIG

/// Decodes `[nameserver.transfer]`, `[nameserver.secondaries]` and `[nameserver.keys]`.
extension ConfigurationDecoder {
    /// More secondaries are not useful, and each is notified of every change.
    private static let maximumSecondaries = 64

    mutating func decodeTransfer(_ nameserver: ConfigurationSection) -> Configuration.Transfer {
        let section = nameserver.section("transfer")
        var transfer = Configuration.Transfer()
        transfer.keys = transferKeys(nameserver.section("keys"))
        transfer.networks = transferNetworks(section)
        for (text, _) in section.texts("keys") {
            if let name = knownKey(text, among: transfer.keys, section, "keys") {
                transfer.allowedKeys.append(name)
            }
        }
        transfer.secondaries = secondaries(nameserver.section("secondaries"), transfer.keys)
        ConfigurationKey.transfers.read(section, into: &transfer)
        return transfer
    }

    private mutating func transferNetworks(_ section: ConfigurationSection) -> [CIDR] {
        var networks: Set<CIDR> = []
        for (text, line) in section.texts("allow") {
            guard let network = Self.network(orAddress: text) else {
                report(
                    section, "allow", line: line,
                    "found \"\(text)\", wanted a network or address such as 192.0.2.0/24")
                continue
            }
            if network.prefixLength == 0 {
                warn(
                    section, "allow", line: line,
                    "anybody may transfer the zones, with every name and address; use "
                        + "nameserver.transfer.keys instead")
            }
            networks.insert(network)
        }
        return networks.sorted()
    }

    private mutating func transferKeys(
        _ section: ConfigurationSection
    ) -> [Configuration.Transfer.Key] {
        var keys: [Configuration.Transfer.Key] = []
        for entry in section.entries {
            let own = section.section(entry.key)
            guard let name = DomainName(entry.key), name != .root else {
                report(
                    section, entry.key,
                    "the name of a key must be a domain name, such as xfr.example.com")
                continue
            }
            guard !keys.contains(where: { $0.name == name }) else {
                report(section, entry.key, "the key is listed twice")
                continue
            }
            let source = SecretKey.transferKey(entry.key)
            guard let found = foundSecret(source, in: own, of: entry.key) else {
                // The usual remedy spells out the name, in the name of a variable.
                let isPasted = PastedSecret.hidden(in: entry.key, directory: "") != entry.key
                require(
                    own, "secret", or: ["secret_file"],
                    isPasted ? "name this section after the key" : remedy(forMissing: source))
                continue
            }
            var key = Configuration.Transfer.Key(name: name, secret: found.secret)
            key.algorithm = algorithm(found, own) ?? key.algorithm
            if let owner = found.owner, DomainName(owner) != name {
                report(
                    own, "secret",
                    "this is the secret of a key with another name; both servers must use the same "
                        + "name, so give this section the name that is written with the secret")
            }
            check(key, own)
            keys.append(key)
        }
        return keys.sorted { $0.name < $1.name }
    }

    /// The configured algorithm, else the one written with the secret; `nil` without either.
    private mutating func algorithm(
        _ found: FoundSecret, _ section: ConfigurationSection
    ) -> TSIGAlgorithm? {
        let given: TSIGAlgorithm? = section.choice("algorithm")
        guard let written = found.algorithm else { return given }
        guard let algorithm = TSIGAlgorithm(rawValue: written.asciiLowercased) else {
            report(
                section, "secret",
                "pipam does not support this key's algorithm; make a key for hmac-sha256 with "
                    + "tsig-keygen")
            return given
        }
        if let given, given != algorithm {
            report(
                section, "algorithm",
                "the key is for \(algorithm.rawValue), not for \(given.rawValue); remove this line"
            )
        }
        return algorithm
    }

    /// Reports a TSIG secret that is not base64, and warns of one shorter than 128 bits.
    private mutating func check(
        _ key: Configuration.Transfer.Key, _ section: ConfigurationSection
    ) {
        guard let octets = key.octets else {
            return report(
                section, "secret",
                "the secret is not base64; make one with: openssl rand -base64 32")
        }
        if octets.count < 16 {
            warn(
                section, "secret",
                "a key of \(octets.count * 8) bits can be guessed; make one "
                    + "with: openssl rand -base64 32")
        }
    }

    private mutating func secondaries(
        _ section: ConfigurationSection, _ keys: [Configuration.Transfer.Key]
    ) -> [Configuration.Transfer.Secondary] {
        var secondaries: [Configuration.Transfer.Secondary] = []
        for entry in section.entries {
            let own = section.section(entry.key)
            require(own, "address", "give the server's address")
            guard let text = own.text("address") else { continue }
            guard let address = Endpoint(text, defaultPort: 53), !address.isWildcard
            else {
                report(
                    own, "address",
                    "found \"\(text)\", wanted an address such as 192.0.2.53 or [2001:db8::53]:53")
                continue
            }
            var secondary = Configuration.Transfer.Secondary(address: address)
            if let text = own.text("key") {
                secondary.key = knownKey(text, among: keys, own, "key")
            }
            secondary.publicKeys = publicKeys(own)
            secondary.isOverTLSOnly =
                own.boolean("tls") ?? false || own.has("tls_keys")
            if own.boolean("tls") == false, own.has("tls_keys") {
                report(own, "tls", "is false, but tls_keys needs TLS; remove one of the two")
            }
            if own.elements("tls_keys")?.isEmpty == true, own.boolean("tls") == nil {
                warn(
                    own, "tls_keys",
                    "even an empty list allows transfers only over TLS; "
                        + "remove it, or set tls = true"
                )
            }
            secondary.zones = listedZones(own)
            secondaries.append(secondary)
        }
        if secondaries.count > Self.maximumSecondaries {
            report(section, "", "has more than \(Self.maximumSecondaries) secondaries; remove some")
        }
        return secondaries
    }

    /// The name of a key in `[nameserver.keys]`. A missing one is reported.
    mutating func knownKey(
        _ text: String, among keys: [Configuration.Transfer.Key],
        _ section: ConfigurationSection, _ key: String
    ) -> DomainName? {
        // A key without a secret has already been reported.
        let written = document.section("nameserver").section("keys").entries.map(\.key)
        guard let name = DomainName(text), written.contains(where: { DomainName($0) == name })
        else {
            report(
                section, key,
                "there is no [nameserver.keys.\"\(text)\"]; add that section, or name another key")
            return nil
        }
        return keys.contains { $0.name == name } ? name : nil
    }
}

extension SecretKey {
    /// Where the secret of the named TSIG key can be given. In the environment variable's name,
    /// everything but letters and digits becomes '_'.
    static func transferKey(_ name: String) -> SecretKey {
        let bare = name.hasSuffix(".") ? String(name.dropLast()) : name
        let variable = bare.utf8.map { octet -> UInt8 in
            guard octet.isLetterOrDigit else { return UInt8(ascii: "_") }
            return octet >= UInt8(ascii: "a") ? octet & 0xDF : octet
        }
        return SecretKey(
            "key's secret", key: "secret",
            variable: "PIPAM_TSIG_" + String(decoding: variable, as: UTF8.self),
            credential: "tsig-" + bare.filter { $0 != "/" }, form: .signingKey)
    }
}
