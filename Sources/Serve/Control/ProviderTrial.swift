// What `pipamctl provider` and `pipam try-provider` say to each other through pipes. Both are of
// one package, so these messages may change with every version.

/// The arguments of `pipam try-provider`. It reads the request as JSON from standard input.
package enum TrialStep: String, CaseIterable, Sendable {
    /// Finds the secret in a `PastedSecret`, and prints a `FoundSecret`.
    case secret
    /// Tries the provider of a `ProviderDraft`, and prints a `ProviderForecast`.
    case plan
    /// Creates the custom fields that the NetBox of a `ProviderDraft` lacks.
    case fields
    /// Checks that a `ProviderDraft` is valid, and lacks its provider.
    case removal
}

/// A secret as a person has saved or pasted it.
package struct PastedSecret: Codable, Sendable {
    /// The name of the file that it goes to, such as "netbox-token".
    package let name: String
    package let octets: [UInt8]

    package init(name: String, octets: [UInt8]) {
        self.name = name
        self.octets = octets
    }
}

/// A secret without what was pasted around it.
package struct FoundSecret: Codable, Sendable {
    package let text: String
    /// The name of a TSIG key, if it was written with the secret.
    package let keyName: String?
    /// Its algorithm, likewise.
    package let algorithm: String?

    package init(text: String, keyName: String?, algorithm: String?) {
        self.text = text
        self.keyName = keyName
        self.algorithm = algorithm
    }
}

/// The configuration as `pipamctl provider` would leave it.
package struct ProviderDraft: Codable, Sendable {
    /// The content that a configuration file would have.
    package struct File: Codable, Sendable {
        package let path: String
        package let octets: [UInt8]

        package init(path: String, octets: [UInt8]) {
            self.path = path
            self.octets = octets
        }
    }

    /// The provider's name in the settings.
    package let provider: String
    /// The agent's socket, which gives the cluster's state.
    package let socket: String
    /// This host's own configuration file.
    package let path: String
    package let files: [File]
    /// The name of the file with the provider's secret; `nil` if it needs none.
    package var secretName: String?
    /// The new secret; `nil` keeps the present one.
    package var secret: String?
    /// The new certificates of CAs in PEM form, whose file does not exist yet.
    package var authorities: String?
    /// A token of NetBox that may create custom fields; `nil` if the provider's own may.
    package var administratorToken: String?

    package init(provider: String, socket: String, path: String, files: [File]) {
        self.provider = provider
        self.socket = socket
        self.path = path
        self.files = files
    }
}

/// What would happen with the settings of a `ProviderDraft`. The server has accepted them.
package struct ProviderForecast: Codable, Sendable {
    /// The server's product and version, as far as it tells them.
    package var server = ""
    /// The server's URL or address, as the cluster's settings would have it.
    package var address = ""
    /// See `ProviderAccess.settingsDigest`.
    package var settingsDigest = ""
    /// A list for the provider's setting `zones`, with which more names would be written.
    package var proposedZones: [String]?
    /// The domains of guests that the provider's setting `zones` leaves out.
    package var unlistedDomains: [String] = []
    /// What the server refuses in reverse zones, and a list for `zones` that does without them.
    package var readOnlyZones: ReadOnlyZones?
    /// Why none of the forward zones could be written, with the remedy; `nil` if one could.
    package var obstacle: String?
    /// Where the names would go, what would change there, and warnings; a line each.
    package var lines: [String] = []
    /// Whether there is anything to write or to approve.
    package var hasWork = false
    /// Whether the plan changes and removes nothing at the server.
    package var onlyAdds = true
    /// The `fingerprint` of the plan.
    package var fingerprint: Fingerprint?
    /// See `PlanAnswer.leftovers`.
    package var leftovers: [String: Int] = [:]
    /// The custom fields that NetBox lacks.
    package var missingFields: [String] = []
    /// Whether the provider's own token may create them.
    package var mayMakeFields = false

    package init() {}
}

/// Reverse zones that a server lets pipam read, and not change.
package struct ReadOnlyZones: Codable, Sendable {
    package let names: [String]
    /// The server's refusal for the first of them.
    package let reason: String
    package let remedy: String
    /// A list for the provider's setting `zones` with all other zones.
    package let others: [String]

    package init(names: [String], reason: String, remedy: String, others: [String]) {
        self.names = names
        self.reason = reason
        self.remedy = remedy
        self.others = others
    }
}

extension PlanAnswer {
    /// How many entries still differ after the plan is carried out, by zone.
    package var leftovers: [String: Int] {
        let counts = plans.map { ($0.zone, $0.conflicts.count + $0.held.flatMap(\.steps).count) }
        return Dictionary(counts, uniquingKeysWith: +)
    }
}
