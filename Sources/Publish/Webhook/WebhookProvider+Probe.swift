package import Inventory
import Planning
import Records
import Threads

/// A provider answers `GET /` by itself. Only a list of records shows that it can still log in to
/// its DNS host, which limits the rate of requests.
extension WebhookProvider {
    /// The outcome of the latest attempt to list the records.
    struct Listing {
        let atSeconds: UInt64
        let failure: ProviderError?
        /// It is the first failure of a provider that was well, and may be a passing one.
        let isDoubtful: Bool

        /// Whether it is time for another. A clock that was set back makes it so.
        func isOld(atSeconds now: UInt64) -> Bool {
            let pause = failure == nil ? probeSeconds : failingProbeSeconds
            return now < atSeconds || now - atSeconds >= pause
        }
    }

    /// The shortest time from a list of records to a probe.
    static let probeSeconds: UInt64 = 240
    /// The same after a failure.
    static let failingProbeSeconds: UInt64 = 60

    /// Zones that a probe found empty since the last call, though they had records.
    package func drainForeignChanges() -> Set<DomainName> {
        defer { emptied = [] }
        return emptied
    }

    /// Throws if the provider could not list its records at the latest attempt, and probes first if
    /// that is old. A slow probe goes on in the background, and counts for later calls.
    func checkAccess() async throws(ProviderError) {
        if probing == nil, listing?.isOld(atSeconds: clock()) ?? true {
            let done = Signal()
            probing = Task {
                await probe()
                probing = nil
                done.send()
            }
            await done.wait(until: .now + settings.probeTimeout)
        }
        guard let listing, let failure = listing.failure, !listing.isDoubtful else { return }
        // A host that does not lead probes only when it is asked, perhaps days later.
        if probing == nil || clock() < listing.atSeconds + Self.probeSeconds { throw failure }
    }

    /// Records the outcome of an attempt to list the records.
    func recordListing(failure: ProviderError?) {
        guard failure?.kind != .cancelled else { return }
        let wasWell = listing.map { $0.failure == nil } ?? false
        listing = Listing(
            atSeconds: clock(), failure: failure,
            isDoubtful: wasWell && failure?.isTransient == true)
    }

    private func probe() async {
        let filled = client.zones.filter { counts["\($0)", default: 0] > 0 }
        do throws(ProviderError) {
            let owners = try await listForgivingly().map(\.key.owner)
            // Some providers list nothing if they cannot log in.
            emptied.formUnion(filled.filter { zone in !owners.contains { $0.isAtOrBelow(zone) } })
            recordListing(failure: nil)
        } catch {
            recordListing(failure: error)
        }
    }

    /// Lists the records. The very first list is tried twice, since no later probe may follow.
    private func listForgivingly() async throws(ProviderError) -> [Endpoint] {
        do {
            return try await client.endpoints(settings)
        } catch {
            guard error.isTransient, listing == nil else { throw error }
            await Task.pause(for: settings.retryDelays.last ?? .zero)
            return try await client.endpoints(settings)
        }
    }
}
