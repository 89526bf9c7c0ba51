import ForeignInventory
import HTTPClient
import Inventory
package import Planning

/// Syncs guests' addresses to phpIPAM 1.3 or later.
///
///     guests ──┐
///              ├─> PHPIPAMComparison ──plan──> PHPIPAMWriter ──> phpIPAM
///     PHPIPAMReader                             (one address a request)
package actor PHPIPAMProvider: IPAMProvider {
    /// The most guests that are read individually. For more, reading everything takes fewer
    /// requests.
    private static let fewGuests = 30

    /// The provider's name in settings and messages.
    package nonisolated let name = PHPIPAMSettings.name

    private let settings: PHPIPAMSettings
    private let client: PHPIPAMClient
    private let reader: PHPIPAMReader
    /// The subnets, sections and VRFs, as they were last read.
    private var networks: PHPIPAMNetworks?
    /// The IP addresses at which each guest may have rows, for a server that cannot search by mark.
    private var places: [GuestMark: Set<IPAddress>] = [:]
    /// Whether a mark was read back intact, which shows that phpIPAM does not truncate marks.
    private var hasSeenMark = false

    /// Sets up the HTTP client without connecting. Throws if the URL or TLS trust is unusable.
    package init(_ settings: PHPIPAMSettings) throws(ProviderError) {
        self.settings = settings
        client = try PHPIPAMClient(settings)
        reader = PHPIPAMReader(client: client)
    }

    /// Requests sent so far.
    package nonisolated var requests: Int { client.requests }

    /// Compares the guests with phpIPAM. Reads everything, or only some guests if few changed.
    package func plan(
        _ request: IPAMPlanRequest
    ) async throws(ProviderError) -> IPAMPlan<[PHPIPAMOperation]> {
        guard request.only != [] else {
            // Checks only that the server answers and accepts the login.
            _ = try await client.send(.get, "sections/").list()
            var plan = IPAMPlan<[PHPIPAMOperation]>(place: PHPIPAMSettings.name)
            plan.server = "phpIPAM"
            return plan
        }
        let (networks, listing) = try await read(request)
        self.networks = networks
        var comparison = PHPIPAMComparison(listing.rows, networks, request, settings)
        var plan = comparison.compare()
        for gap in listing.gaps {
            if request.purpose.isCleaning {
                let reason = "addresses of pipam's may be left there: \(gap.error)"
                plan.conflicts.append(IPAMConflict(gap.object, of: nil, reason: reason))
            } else {
                plan.notes.append(
                    "phpIPAM cannot list the \(gap.object), which is outside ipam.phpipam.sections")
            }
        }
        return plan
    }

    /// Applies a plan, one address a request, removals last.
    package func write(
        _ steps: [IPAMPlan<[PHPIPAMOperation]>.Step],
        mayWrite: @escaping @Sendable () async throws(ProviderError) -> Void
    ) async -> IPAMOutcome {
        var writer = PHPIPAMWriter(
            client: client, networks: networks ?? PHPIPAMNetworks(), mayWrite: mayWrite,
            hasSeenMark: hasSeenMark)
        let outcome = await writer.run(steps)
        hasSeenMark = writer.hasSeenMark
        return outcome
    }

    private func read(
        _ request: IPAMPlanRequest
    ) async throws(ProviderError) -> (PHPIPAMNetworks, PHPIPAMListing) {
        if let only = request.only, only.count <= Self.fewGuests, let networks {
            let rows = try await rows(of: only, in: request, networks)
            return (networks, PHPIPAMListing(rows: rows))
        }
        let needsVRFs = request.guests.values.flatMap(\.interfaces).flatMap(\.addresses)
            .contains { $0.scoped.routingDomain != .global }
        let networks = try await reader.networks(needsVRFs: needsVRFs)
        var listing = try await reader.everything(networks, needing: settings.sections)
        if !listing.gaps.isEmpty {
            addPlaces(of: request.guests.values, in: request)
            let known = request.claims.addresses.union(places.values.joined())
            try await reader.fill(&listing, with: known, networks)
        }
        places = [:]
        addPlaces(of: request.guests.values, in: request)
        for row in listing.rows {
            if let mark = row.guestMark(settings) { places[mark, default: []].insert(row.address) }
        }
        return (networks, listing)
    }

    /// The rows that some guests have, and those of the addresses that they should have.
    private func rows(
        of ids: Set<GuestID>, in request: IPAMPlanRequest, _ networks: PHPIPAMNetworks
    ) async throws(ProviderError) -> [PHPIPAMRow] {
        let guests = ids.compactMap { request.guests[$0] }
        addPlaces(of: guests, in: request)
        guard let ours = try await reader.marked(by: settings, networks) else {
            let known = ids.flatMap { places[request.mark(of: $0, in: settings.cluster)] ?? [] }
            return try await reader.rows(of: Set(known), networks)
        }
        let missing = Set(guests.flatMap(\.ipAddresses)).subtracting(ours.map(\.address))
        return ours + (try await reader.rows(of: missing, networks))
    }

    /// Adds the guests' current IP addresses to `places`.
    private func addPlaces(of guests: some Sequence<IPAMGuest>, in request: IPAMPlanRequest) {
        for guest in guests {
            places[request.mark(of: guest.id, in: settings.cluster), default: []]
                .formUnion(guest.ipAddresses)
        }
    }
}

extension IPAMGuest {
    var ipAddresses: [IPAddress] { interfaces.flatMap(\.addresses).map(\.scoped.address) }
}
