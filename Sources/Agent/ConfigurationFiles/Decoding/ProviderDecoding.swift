import HTTPClient
import Inventory
import ProviderCatalog
import ProviderDescriptors
import SettingsSchema
import TSIG

extension ConfigurationDecoder: ProviderDecoder {
    /// Lets each provider that is asked for read its section. Zones, mappings and the name server
    /// must have been decoded before.
    mutating func decodeProviders() -> ConfiguredProviders {
        func decode<Kind: ProviderDescriptor>(_ kind: Kind.Type) -> [any ProviderDescriptor] {
            Kind.decode(document.section(at: Kind.table), by: &self)
        }
        return ConfiguredProviders(
            all: ProviderCatalog.kinds.filter(asksFor).flatMap { decode($0) })
    }

    /// Whether a provider has a section, is named by `provider`, or is its group's default.
    private func asksFor(_ kind: ProviderKind) -> Bool {
        let group = document.section(kind.group.rawValue)
        if group.has(kind.name) || group.text("provider")?.asciiLowercased == kind.name {
            return true
        }
        return kind.isGroupDefault && document.has(kind.group.rawValue) && !group.has("provider")
            && !ProviderCatalog.kinds(in: kind.group).contains { group.has($0.name) }
    }

    var forwardZones: [DomainName] { configuration.zones.apexes }

    var nameServers: [DomainName] {
        configuration.zones.nameServers.compactMap { server in
            forwardZones.first.flatMap { server.name.name(in: $0) }
        }
    }

    mutating func leaveUnused(
        _ kind: ProviderKind, _ section: ConfigurationSection, _ key: String?, _ message: String
    ) {
        warn(key == nil ? document : section, key ?? kind.group.rawValue, message)
        unusedProviders += warnings.suffix(1).map { UnusedProvider(kind: kind, warning: $0) }
    }

    mutating func requestNotes(_ isRequested: Bool) { configuration.sendsNotes = isRequested }

    mutating func signingKey(_ section: ConfigurationSection)
        -> (name: DomainName, key: TSIGKey?, origin: SecretOrigin)?
    {
        let keys = configuration.nameserver.transfer.keys
        let name = section.text("key").flatMap { knownKey($0, among: keys, section, "key") }
        return keys.first { $0.name == name }.map { ($0.name, $0.signingKey, $0.secret.origin) }
    }

    mutating func trust(_ section: ConfigurationSection) -> HTTPTrust {
        let command = "openssl x509 -noout -fingerprint -sha256 -in CERTIFICATE"
        // The schema has refused a list here.
        let pinned =
            section.text("fingerprint") == nil ? nil : fingerprints(section, shownBy: command).first
        let caFile = section.text("ca_file").map(absolutePath)
        guard section.boolean("insecure") != true else {
            return HTTPTrust(caFile: caFile, acceptsAnyServer: true)
        }
        return HTTPTrust(
            caFile: caFile, includesSystemRoots: caFile == nil && pinned == nil,
            fingerprints: pinned.map { [$0.hexadecimal] } ?? [],
            needsBoth: caFile != nil && pinned != nil)
    }
}
