import ClusterMembership
import ClusterState
import ConfigurationFiles
import Control
import ControlServing
import Inventory
import StateStorage

/// Compares the cluster's settings with this host's file, and changes them.
struct SettingsOperations: Sendable {
    let store: ControlStore
    let files: SettingsProposer?
    let environment: [String: String]

    var routes: [Route] {
        [
            Route(SettingsAPI.difference, difference),
            Route(SettingsAPI.apply, apply),
            Route(SettingsAPI.previewSetup, previewSetup),
            Route(SettingsAPI.withdraw, withdraw),
        ]
    }

    func difference() async throws(ControlError) -> ConfigDifferenceAnswer {
        try await store.requireHome(to: "compare its file with the settings in force")
        let (file, settings) = try ownSettings()
        let view = await store.read { SettingsView($0) }
        return ConfigDifferenceAnswer(
            index: view.index, version: view.version, file: file,
            differences: settings.differences(from: view.settings).map {
                ConfigDifferenceAnswer.Difference(key: $0.key, cluster: $0.theirs, file: $0.ours)
            }, held: view.held)
    }

    func apply() async throws(ControlError) -> ConfigApplyAnswer {
        try await store.requireHome(to: "apply its file to all sites")
        let (_, whole) = try ownSettings()
        let view = await store.read { SettingsView($0) }
        let settings = view.rules.compatibleSettings(whole)
        let waiting = Self.waiting(whole.differences(from: settings).map(\.key))
        if waiting != nil { files?.awaitLevel(after: settings) }
        let changed = settings.differences(from: view.settings).count
        guard changed > 0 || view.pendingSettings != nil, view.pendingSettings != settings else {
            return ConfigApplyAnswer(
                outcome: view.held == nil ? .unchanged : .held, index: view.index,
                baseVersion: view.version, version: view.version, changed: changed,
                held: view.held, reason: waiting)
        }
        let receipt = try await store.submit(
            .configure(settings, ConfigureConditions(base: view.latestVersion)))
        let after = await store.read { SettingsView($0) }
        switch receipt.outcomes.first {
        case .settings(_, let heldNames):
            return ConfigApplyAnswer(
                outcome: heldNames == 0 ? .applied : .held, index: receipt.index,
                baseVersion: view.version, version: after.version, changed: changed,
                held: after.held, reason: waiting)
        case .refused(let refusal):
            return ConfigApplyAnswer(
                outcome: .refused, index: receipt.index, baseVersion: view.version,
                version: after.version, changed: changed, reason: "\(refusal)",
                remedy: refusal.reason == .settingsConflict
                    ? "check pipamctl config diff again" : "correct the file")
        default:
            throw .broken("the settings were not applied", remedy: "")
        }
    }

    /// A remark that these settings take effect only once all members are upgraded; `nil` if none.
    private static func waiting(_ keys: [String]) -> String? {
        keys.isEmpty
            ? nil
            : "\(keys.joined(separator: ", ")): takes effect when all members run this version"
    }

    func previewSetup(_ draft: SetupDraft) async throws(ControlError) -> SetupPreview {
        // The file of another site than home decides no domain and no network.
        guard await store.read(\.sites.home) == store.site else {
            return SetupPreview(arrival: .whole)
        }
        let path = try ownSettings().file
        let configuration: Configuration
        do {
            configuration = try ConfigurationFile.load(
                path: path, environment: environment, drafts: [draft.path: draft.text]
            ).configuration
        } catch {
            throw .invalid("\(error)", remedy: "correct the file")
        }
        let state = await store.state
        let change = SetupChange(
            draft, from: state.fileSettings,
            to: state.rules.compatibleSettings(ClusterSettings(configuration)),
            initialZone: InitialZone.name(dataDirectory: configuration.dataDirectory))
        return SetupPreview(of: change, in: state)
    }

    func withdraw() async throws(ControlError) -> ConfigWithdrawAnswer {
        let held = try await settle(isApproved: false)
        return ConfigWithdrawAnswer(index: await store.read(\.index), withdrawn: held)
    }

    /// Approves or drops the waiting settings. Throws if there are none.
    func settle(isApproved: Bool) async throws(ControlError) -> HeldSettings {
        guard let held = await store.read({ SettingsView($0).held }) else {
            throw .conflict(
                "no settings are waiting for approval",
                remedy: "pipamctl config diff shows whether this host's file differs from the "
                    + "settings in force")
        }
        let receipt = try await store.submit(
            .settleSettings(version: held.version, isApproved: isApproved))
        if let refusal = receipt.outcomes.first?.refusal {
            throw .conflict(
                "\(refusal)",
                remedy: "check with pipamctl plan show which settings wait now, and try again")
        }
        return held
    }

    private func ownSettings() throws(ControlError) -> (file: String, settings: ClusterSettings) {
        guard let files else {
            throw .unavailable("no agent runs here", remedy: "run systemctl start pipam")
        }
        return (files.path, files.settings)
    }
}

/// The file's settings that are in force, and those that wait for approval.
private struct SettingsView: Sendable {
    let index: UInt64
    let rules: DerivationRules
    let version: UInt64
    /// The version of the last change, even if that still waits.
    let latestVersion: UInt64
    let settings: ClusterSettings
    let pendingSettings: ClusterSettings?
    let held: HeldSettings?

    init(_ state: borrowing ReplicatedState) {
        index = state.index
        rules = state.rules
        version = state.settingsVersion
        let pending = state.pendingSettings
        latestVersion = pending?.version ?? version
        settings = state.fileSettings
        pendingSettings = pending?.settings.filePart
        held = HeldSettings(in: state)
    }
}

extension HeldSettings {
    /// The settings that wait for approval, with the first names that would change; `nil` if none
    /// wait.
    init?(in state: borrowing ReplicatedState) {
        guard let pending = state.pendingSettings else { return nil }
        let first = pending.losses.flatMap(\.names).sorted().prefix(Self.listedNames)
        let successors = state.pendingRenames(of: Set(first))
        var addresses: [HeldAddress] = []
        for pointer in first {
            guard let lost = state.lostAddress(of: pointer) else { continue }
            addresses.append(HeldAddress(name: "\(lost.name)", address: "\(lost.address)"))
        }
        self.init(
            version: pending.version, since: pending.sinceSeconds, names: pending.count,
            first: first.map {
                HeldName(name: $0.description, becomes: successors[$0]?.description)
            },
            addresses: addresses)
    }
}
