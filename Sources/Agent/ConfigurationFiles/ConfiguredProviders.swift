package import ProviderDescriptors

/// The providers of a configuration, in the order of `ProviderCatalog`.
package struct ConfiguredProviders: Equatable, Sendable {
    package var all: [any ProviderDescriptor] = []

    /// Those that get record sets.
    package var dns: [any DNSDescriptor] { all.compactMap { $0 as? any DNSDescriptor } }

    /// Those that get guests.
    package var ipam: [any IPAMDescriptor] { all.compactMap { $0 as? any IPAMDescriptor } }

    /// The provider with this name.
    package subscript(name: String) -> (any ProviderDescriptor)? { all.first { $0.name == name } }

    /// The providers of one kind.
    package func of<Kind: ProviderDescriptor>(_ kind: Kind.Type) -> [Kind] {
        all.compactMap { $0 as? Kind }
    }

    package static func == (left: Self, right: Self) -> Bool {
        func isEqual<Kind: ProviderDescriptor>(_ one: Kind, _ other: Any) -> Bool {
            one == other as? Kind
        }
        return left.all.elementsEqual(right.all) { isEqual($0, $1) }
    }
}

/// A provider that the configuration asks for, but that is not used for lack of a setting.
package struct UnusedProvider: Sendable {
    package let kind: ProviderKind
    /// The warning that names the setting.
    package internal(set) var warning: ConfigurationWarning
}

extension Configuration {
    /// The settings of the name server, without the TSIG keys that only sign our own updates at
    /// other servers.
    package var servedSettings: Nameserver {
        let others = providers.all.compactMap(\.keyName).filter { !nameserver.transfer.uses($0) }
        var served = nameserver
        served.transfer.keys.removeAll { others.contains($0.name) }
        return served
    }
}
