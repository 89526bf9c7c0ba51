/// The operations on the cluster's settings.
/// - Group: cluster
package enum SettingsAPI {
    /// Compare this host's configuration file with the cluster's settings.
    /// - ID: getConfigDifference
    package static let difference = ControlOperation<Void, ConfigDifferenceAnswer>(
        .get("/v1/config/difference", reading: .stale))

    /// Apply this host's configuration file to the cluster's settings.
    /// - ID: applyConfig
    package static let apply = ControlOperation<Void, ConfigApplyAnswer>(
        .post("/v1/config/apply"))

    /// Find out what a settings file of `pipamctl setup` would do. Nothing is changed.
    /// - ID: previewSetup
    /// - Body: The settings file with `[mapping]`, as setup leaves it.
    /// - Example: {path: /etc/pve/pipam/cluster.toml, domain: example.com.}
    package static let previewSetup = ControlOperation<SetupDraft, SetupPreview>(
        .post("/v1/config/preview", access: .root), defaults: .init(path: "", text: [], domain: ""),
        fields: [
            Field("path", \.path, .text(255)).required(),
            Field("domain", \.domain, .domainName).required(),
            Field("chooses_domain", \.choosesDomain, .flag),
            Field("chooses_networks", \.choosesNetworks, .flag),
        ],
        upload: .init(
            content: \.text, maximumOctets: SetupDraft.maximumOctets,
            ifEmpty: .invalid("the file is empty", remedy: "send the settings file")))

    /// Drop settings that wait for approval.
    /// - ID: withdrawConfig
    package static let withdraw = ControlOperation<Void, ConfigWithdrawAnswer>(
        .post("/v1/config/withdraw", membersMayAsk: true))
}

/// A settings file as `pipamctl setup` leaves it, and what its user has asked for.
package struct SetupDraft: Hashable, Sendable {
    /// The file that the body takes the place of: this host's own, or the one that hosts share.
    package var path: String
    /// The content of the file.
    package var text: [UInt8]
    /// The domain that setup is about.
    package var domain: String
    /// Whether the user has asked for this domain. Otherwise setup has only found it in the file.
    package var choosesDomain = false
    /// Whether the user has asked for the networks that the file gives this domain.
    package var choosesNetworks = false

    /// The longest settings file, in bytes.
    package static let maximumOctets = 1 << 20

    package init(path: String, text: [UInt8], domain: String) {
        self.path = path
        self.text = text
        self.domain = domain
    }
}
