package import AgentStatus

/// Keeps one provider up to date: `RecordReconciler` for DNS servers, `GuestReconciler` for IPAM
/// servers.
package protocol Reconciler: Sendable {
    /// The provider's name in the settings.
    var name: String { get }

    /// Carries out requests one after the other. Errors are part of the report.
    func perform(_ request: PublishingRequest) async -> PublishingReport

    /// Checks on any host that the server answers. Changes neither the server, the state nor the
    /// provider's status. `nil` while a request is under way, whose report will tell.
    func probe() async -> PublishingReport?

    /// Whether any pending changes can be written now.
    func hasWork() async -> Bool

    /// Tries everything that is pending again with the next request.
    func retryEverything() async

    /// Whether somebody else has changed a zone of ours since everything was last compared.
    func hasForeignChanges() async -> Bool
}

extension Reconciler {
    /// Returns `false`, for servers that do not show changes until everything is read.
    package func hasForeignChanges() async -> Bool { false }
}
