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

    /// Drop settings that wait for approval.
    /// - ID: withdrawConfig
    package static let withdraw = ControlOperation<Void, ConfigWithdrawAnswer>(
        .post("/v1/config/withdraw", membersMayAsk: true))
}
