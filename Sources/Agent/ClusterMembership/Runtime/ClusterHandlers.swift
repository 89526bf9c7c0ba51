package import Inventory
package import ConfigurationFiles
package import StateStorage

/// What a running cluster calls in the rest of the agent. Each does nothing unless it is set.
package struct ClusterHandlers: Sendable {
    /// Called after commands were applied, from the log's first entry on.
    package var applied: StateStore.Listener = { _ in }
    /// Called whenever the leader may have changed.
    package var leadChanged: @Sendable () -> Void = {}
    /// Called when the leader has read the list of guests.
    package var listRead: @Sendable (ListNotice) -> Void = { _ in }
    /// Answers a request of the control API that another node forwards to this one as the leader.
    package var answerForwarded: @Sendable ([UInt8]) async -> [UInt8] = { _ in [] }
    /// Answers another installation that asks to become a site.
    package var answerSite: @Sendable ([UInt8]) async -> [UInt8] = { _ in [] }
    /// Makes a claim for a host of another site.
    package var answerClaim: @Sendable ([UInt8]) async -> [UInt8] = { _ in [] }
    /// Called with the refused signatures and updates that another member knows of.
    package var refusals: @Sendable ([UInt8]) async -> Void = { _ in }
    /// Answers a member's request to sync which notification emails have been sent.
    package var answerMail: @Sendable ([UInt8]) async -> [UInt8] = { _ in [] }
    /// The setting `hand_over_vote`, as it is now.
    package var handsOverVote: @Sendable () -> Bool? = { nil }
    /// Returns the digests of this host's current provider settings.
    package var providers: @Sendable () -> ProviderDigests = { ProviderDigests() }
    /// Asks which Proxmox hosts this node reads the guests of; `nil` if that is not known.
    package var installation: @Sendable () async -> ProxmoxInstallation? = { nil }
    /// Asks Proxmox's API for its hosts; `nil` if it does not tell.
    package var listHosts: @Sendable () async -> ProxmoxHostList? = { nil }
    /// Returns when a backup that was just restored has taken effect on this host.
    package var adoptRestore: @Sendable () async -> Void = {}

    package init() {}
}
