/// The answer of `GET /v1/config/difference`: where this host's file and the cluster's settings
/// differ. Only shared settings are compared, and secrets are left out.
package struct ConfigDifferenceAnswer: Codable, Hashable, Sendable {
    /// The log index of the state that this answer describes.
    package let index: LogIndex
    /// The version of the cluster's settings.
    package let version: UInt64
    /// The path of this host's file.
    package let file: String
    /// Sorted by key; empty if both are equal.
    package let differences: [Difference]
    /// Settings that wait for approval; missing if there are none.
    package let held: HeldSettings?

    package init(
        index: UInt64, version: UInt64, file: String, differences: [Difference] = [],
        held: HeldSettings? = nil
    ) {
        self.index = index
        self.version = version
        self.file = file
        self.differences = differences
        self.held = held
    }
}

extension ConfigDifferenceAnswer {
    /// One setting that differs.
    /// - Name: SettingDifference
    package struct Difference: Codable, Hashable, Sendable {
        /// The setting's name in the file: "zones.forward", "powerdns.url".
        package let key: String
        /// The cluster's value; missing if it has none.
        package let cluster: String?
        /// The file's value; missing if it has none.
        package let file: String?

        package init(key: String, cluster: String? = nil, file: String? = nil) {
            self.key = key
            self.cluster = cluster
            self.file = file
        }
    }
}

/// New settings that would remove or rename published names. They wait for `POST /v1/plan/apply` or
/// `POST /v1/config/withdraw`.
package struct HeldSettings: Codable, Hashable, Sendable {
    /// The version that the settings get when they are approved.
    package let version: UInt64
    /// Since when they wait, in seconds since 1970; missing if that is not known.
    package let since: UInt64?
    /// The host that proposed them; missing if that is not known.
    package let proposedBy: String?
    /// How many published names would be removed or renamed.
    package let names: Int
    /// The first `listedNames` of these names, sorted.
    /// - Schema: {maxItems: `listedNames`}
    package let first: [HeldName]
    /// The addresses, among the reverse names in `first`, that would be removed from a name that
    /// stays published; missing if there are none.
    /// - Schema: {maxItems: `listedNames`}
    package let addresses: [HeldAddress]?

    /// The most names that are listed.
    package static let listedNames = 20

    /// Keeps only the first `listedNames` of the names.
    package init(
        version: UInt64, since: UInt64? = nil, proposedBy: String? = nil, names: Int,
        first: [HeldName] = [], addresses: [HeldAddress] = []
    ) {
        self.version = version
        self.since = since
        self.proposedBy = proposedBy
        self.names = names
        self.first = Array(first.prefix(Self.listedNames))
        self.addresses = addresses.isEmpty ? nil : Array(addresses.prefix(Self.listedNames))
    }
}

/// A published name that new settings would remove or rename.
package struct HeldName: Codable, Hashable, Sendable {
    /// The name, with the dot at the end.
    package let name: String
    /// The new name; missing if the name would be removed.
    package let becomes: String?

    package init(name: String, becomes: String? = nil) {
        self.name = name
        self.becomes = becomes
    }
}

/// An address that new settings would remove from a name that stays.
package struct HeldAddress: Codable, Hashable, Sendable {
    /// The name, with the dot at the end.
    package let name: String
    /// The address that the name would lose.
    package let address: String

    package init(name: String, address: String) {
        self.name = name
        self.address = address
    }
}

/// The answer of `POST /v1/config/apply`.
package struct ConfigApplyAnswer: Codable, Hashable, Sendable {
    /// The outcome of the request.
    package let outcome: Outcome
    /// The log index of the state that this answer describes.
    package let index: LogIndex
    /// The version of the cluster's settings that the file was compared with.
    package let baseVersion: UInt64
    /// The version of the cluster's settings now.
    package let version: UInt64
    /// How many settings differed.
    package let changed: Int
    /// The settings that wait, if the outcome is `held`.
    package let held: HeldSettings?
    /// If the outcome is "refused", why nothing was changed. Otherwise the settings that take
    /// effect later, and when.
    package let reason: String?
    /// What a person can do about it.
    package let remedy: String?

    package init(
        outcome: Outcome, index: UInt64, baseVersion: UInt64, version: UInt64, changed: Int,
        held: HeldSettings? = nil, reason: String? = nil, remedy: String? = nil
    ) {
        self.outcome = outcome
        self.index = index
        self.baseVersion = baseVersion
        self.version = version
        self.changed = changed
        self.held = held
        self.reason = reason
        self.remedy = remedy
    }
}

extension ConfigApplyAnswer {
    /// What happened to the proposed settings.
    /// - Name: ConfigOutcome
    package enum Outcome: String, Codable, Hashable, Sendable, CaseIterable {
        /// The settings are in force on every node.
        case applied
        /// The file and the cluster's settings were equal already.
        case unchanged
        /// The settings wait for `POST /v1/plan/apply`.
        case held
        /// No valid zones follow from them, or the cluster's settings were changed meanwhile.
        case refused
    }
}

/// The answer of `POST /v1/config/withdraw`.
package struct ConfigWithdrawAnswer: Codable, Hashable, Sendable {
    /// The log index of the state that this answer describes.
    package let index: LogIndex
    /// The settings that were discarded.
    package let withdrawn: HeldSettings

    package init(index: UInt64, withdrawn: HeldSettings) {
        self.index = index
        self.withdrawn = withdrawn
    }
}

/// The effect of an approval on settings that waited.
package struct AppliedSettings: Codable, Hashable, Sendable {
    /// The version of the cluster's settings now.
    package let version: UInt64
    /// How many published names were removed or renamed.
    package let names: Int

    package init(version: UInt64, names: Int) {
        self.version = version
        self.names = names
    }
}
