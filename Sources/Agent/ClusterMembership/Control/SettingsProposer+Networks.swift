package import ClusterState
import ConfigurationFiles

extension SettingsProposer? {
    /// What this host's settings say of networks, beside what the cluster knows.
    package var networkFile: LocalNetworkSettings {
        var file = LocalNetworkSettings()
        let configuration = self?.loaded.configuration
        file.path = settingsPath
        file.foreman = configuration?.smartProxy?.networks ?? []
        file.probes = configuration?.networkProbes ?? [:]
        return file
    }

    /// The file with the settings of names and networks, for messages.
    package var settingsPath: String {
        map { $0.loaded.shared?.file.path ?? $0.path } ?? "the settings file"
    }

    /// Whether `listening.devices` is on.
    package var hearsDevices: Bool { self?.loaded.configuration.hearsDevices ?? false }
}
