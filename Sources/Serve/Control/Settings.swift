/// The operations on the cluster's settings.
package enum SettingsAPI {
    /// The differences between this host's file and the cluster's settings.
    package static let difference = ControlOperation<Void, ConfigDifferenceAnswer>(
        .get("/v1/config/difference", reading: .stale))

    /// Propose the settings of this host's file to the cluster.
    package static let apply = ControlOperation<Void, ConfigApplyAnswer>(
        .post("/v1/config/apply"))

    /// Discard settings that wait for approval.
    package static let withdraw = ControlOperation<Void, ConfigWithdrawAnswer>(
        .post("/v1/config/withdraw", membersMayAsk: true))
}
