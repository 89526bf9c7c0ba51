package import HTTPClient
package import Inventory
import Records
package import SettingsSchema
package import TSIG

/// What a provider may use to read its section: the rest of the configuration, its secrets, and
/// the lists of problems and warnings.
package protocol ProviderDecoder {
    /// The forward zones that pipam manages.
    var forwardZones: [DomainName] { get }
    /// The names in our zones' NS records, where the settings list them.
    var nameServers: [DomainName] { get }

    /// Adds a problem that prevents the use of the configuration. An empty key means the section.
    mutating func report(
        _ section: ConfigurationSection, _ key: String, line: Int?, _ message: String)

    /// Reports a key as missing unless the section has it or one of `others`, whatever the value.
    mutating func require(
        _ section: ConfigurationSection, _ key: String, or others: [String], _ remedy: String)

    /// Adds a warning: something works but should be known.
    mutating func warn(
        _ section: ConfigurationSection, _ key: String, line: Int?, _ message: String)

    /// Warns that a provider is not used for lack of a key, and makes that a problem of the agent.
    /// Without a key, the warning is about the group's table.
    mutating func leaveUnused(
        _ kind: ProviderKind, _ section: ConfigurationSection, _ key: String?, _ message: String)

    /// Records whether the section asks for the guests' notes.
    mutating func requestNotes(_ isRequested: Bool)

    /// The secret, from wherever it is given; `nil` if it is missing or was reported as wrong.
    mutating func secret(_ key: SecretKey, in section: ConfigurationSection) -> Secret?

    /// Says where a missing secret can be given on this host.
    func remedy(forMissing key: SecretKey) -> String

    /// The key of `[nameserver.keys]` that the section's `key` names. An unknown one is reported.
    mutating func signingKey(_ section: ConfigurationSection)
        -> (name: DomainName, key: TSIGKey?, origin: SecretOrigin)?

    /// Reads the keys of `Setting.trust`.
    mutating func trust(_ section: ConfigurationSection) -> HTTPTrust

    /// Warns that `insecure` lets others read a secret, such as "token".
    mutating func warnOfInsecure(_ section: ConfigurationSection, exposing secret: String)

    /// The networks of a list, sorted and without duplicates; `nil` without the key.
    mutating func networks(_ section: ConfigurationSection, _ key: String) -> [CIDR]?

    /// Reads the keys of `ConfigurationKey.zoneSelection`.
    ///
    /// - Parameter hasPrivateAddresses: the default.
    mutating func zoneSelection(_ section: ConfigurationSection, hasPrivateAddresses: Bool)
        -> ZoneSelection
}

extension ProviderDecoder {
    /// Adds a problem at the line of the key.
    package mutating func report(_ section: ConfigurationSection, _ key: String, _ text: String) {
        report(section, key, line: nil, text)
    }

    /// Adds a warning at the line of the key.
    package mutating func warn(_ section: ConfigurationSection, _ key: String, _ text: String) {
        warn(section, key, line: nil, text)
    }

    /// The section's `url`; `nil` if it is missing. An invalid one is reported.
    package mutating func url(_ section: ConfigurationSection, example: String) -> BaseURL? {
        guard let text = section.text("url") else { return nil }
        guard let url = BaseURL(withPath: text) else {
            report(section, "url", BaseURL.wanted(text, example: example))
            return nil
        }
        return url
    }

    /// Warns if the secret could be intercepted: over plain HTTP, or over unverified TLS.
    ///
    /// - Parameter remedy: how to get TLS.
    package mutating func warnOfExposure(
        of secret: String, at url: BaseURL, _ section: ConfigurationSection,
        remedy: String = "write https://"
    ) {
        let isInsecure = section.boolean("insecure") ?? false
        if !url.isEncrypted, !url.isLoopback, !isInsecure {
            warn(
                section, "url",
                "\(url.origin) carries the \(secret) in the clear; \(remedy), or set insecure = "
                    + "true if the network is yours alone")
        }
        if url.isEncrypted, isInsecure { warnOfInsecure(section, exposing: secret) }
    }

    /// The section's `fields`; `nil` without the key. Unknown ones are reported.
    package mutating func fields<Field: RawRepresentable<String> & CaseIterable & Hashable>(
        _ section: ConfigurationSection
    ) -> Set<Field>? {
        guard section.has("fields") else { return nil }
        let names = section.sortedTexts("fields")
        let known = Field.allCases.map(\.rawValue).joined(separator: ", ")
        for name in names where Field(rawValue: name) == nil {
            report(section, "fields", "found \"\(name)\", wanted one of \(known)")
        }
        return Set(names.compactMap(Field.init))
    }

    /// What a name server gets, which by default is everything, and the forward zones among that.
    package mutating func servedZones(_ section: ConfigurationSection)
        -> (selection: ZoneSelection?, forward: [DomainName])
    {
        let selection = zoneSelection(section, hasPrivateAddresses: true)
        return (
            selection == ZoneSelection(zones: [], hasPrivateAddresses: true) ? nil : selection,
            selection.zones.isEmpty ? forwardZones : selection.zones.filter { !$0.isReverse }
        )
    }
}
