import Inventory
import NIOCore

/// Notifies secondaries of changes, from the addresses at which we answer, since they know us by
/// these. Runs on an event loop that it shares.
final class NotifyService: Sendable {
    private let store: ZoneStore
    private let core: NIOLoopBound<NotifyCore>?

    /// Starts to send NOTIFY messages; does nothing without secondaries.
    ///
    /// - Parameter settings: with the endpoints that are open.
    /// - Parameter configured: all endpoints, since a secondary may know us by one that opens
    ///   later.
    init(
        settings: NameserverSettings, configured: [Endpoint], store: ZoneStore,
        admission: TransferAdmission,
        eventLoop: any EventLoop
    ) async throws(NameserverError) {
        self.store = store
        guard !settings.transfer.secondaries.isEmpty else {
            core = nil
            return
        }
        let sources = settings.transfer.secondaries.map(\.endpoint.address).map { target in
            Self.source(for: target, among: settings.endpoints).map {
                NotifySocket.sources(for: target, first: $0, among: configured)
            } ?? []
        }
        do {
            core = try await eventLoop.submit {
                let core = NotifyCore(admission, store, sources: sources, eventLoop: eventLoop)
                return NIOLoopBound(core, eventLoop: eventLoop)
            }.get()
        } catch {
            throw .workerFailed(reason: "cannot send NOTIFY: \(error)")
        }
        guard let core else { return }
        store.announce { changes in
            eventLoop.execute { core.value.enqueue(changes) }
        }
    }

    /// Sends no more NOTIFY messages. The channels are closed with the event loop.
    func stop() {
        store.stopAnnouncing()
    }

    /// Where NOTIFY comes from at first: the first listening address of the target's family.
    /// Loopback addresses come last for a remote secondary, which they cannot reach.
    static func source(for target: IPAddress, among endpoints: [Endpoint]) -> IPAddress? {
        let own = endpoints.map(\.address).filter { $0.isIPv4 == target.isIPv4 }
        return own.first { target.isLoopback || !$0.isLoopback } ?? own.first
    }
}
