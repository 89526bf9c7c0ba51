import Control
import ControlText
import Glibc
import Inventory
import ResolverSetup

/// Checks whether DNS answers for a guest's name: gets a name from the agent, then sends a query to
/// the addresses that the agent listens at.
struct NameCheck {
    /// The result of the check.
    enum Outcome: Equatable {
        /// The server answers for the name with this address.
        case resolved(name: String, address: String, server: String)
        /// There is no problem, but no guest yet that could have a name.
        case noGuests
        /// The reasons why no name is answered, a line each.
        case obstructed([String])
    }

    let client: ControlClient
    /// The domains that the name may be in.
    let domains: [String]
    /// How long to wait for the first guest.
    let timeout: Duration

    private static let interval = Duration.seconds(1)
    /// How long an error has to last before it is reported.
    private static let errorTimeout = Duration.seconds(10)
    /// The most lines with guests and reasons.
    private static let maximumLines = 5

    /// Repeats the check until a name is answered, or waiting longer is of no use.
    func run() async -> Outcome {
        let start = ContinuousClock.now
        var obstacles: [String] = []
        var since = start
        while true {
            let outcome = await check()
            guard case .obstructed(let lines) = outcome else {
                // A new agent may not have read the guests yet.
                if outcome != .noGuests || .now - start >= Self.errorTimeout { return outcome }
                try? await Task.sleep(for: Self.interval)
                continue
            }
            if lines != obstacles {
                obstacles = lines
                since = .now
            }
            let isLasting = .now - since >= Self.errorTimeout
            if isLasting || .now - start >= timeout { return outcome }
            // Cancelled only when the program ends.
            try? await Task.sleep(for: Self.interval)
        }
    }

    private func check() async -> Outcome {
        do throws(ControlError) {
            let status = try await client.answer(to: StatusAPI.status())
            let guests = try await client.answer(to: GuestAPI.list(.init()).reading(stale: true))
                .guests
            let named = guests.filter { name(of: $0) != nil && !$0.addresses.isEmpty }
            if let guest = named.first(where: { $0.status == "running" }) ?? named.first,
                let name = name(of: guest)
            {
                return await ask(for: name, of: guest, status)
            }
            let problems = status.problems.filter { !FirewallAdvice.isAbout($0) }.map(\.line)
            let failing = status.sources.filter { $0.state != .working }
            if guests.isEmpty, problems.isEmpty, failing.isEmpty { return .noGuests }
            let reasons = try await reasons(guests)
            let starting = failing.map { source in
                "\(source.name): \(source.problem ?? "guests are being read")"
            }
            let lines = problems + reasons
            return .obstructed(Array((lines.isEmpty ? starting : lines).prefix(Self.maximumLines)))
        } catch {
            return .obstructed(["\(error)"])
        }
    }

    /// Why guests have no names, in the agent's words.
    private func reasons(
        _ guests: [GuestListAnswer.GuestSummary]
    ) async throws(ControlError) -> [String] {
        let running = guests.filter { $0.status == "running" }
        var lines: [String] = []
        for guest in (running.isEmpty ? guests : running).prefix(Self.maximumLines) {
            let answer = try await client.answer(to: GuestAPI.show(.init(guest.id)))
            let name = guest.name ?? "\(guest.id)"
            let reason = (answer.addresses + answer.names).first { $0.reason != nil }
            lines.append(
                reason.map { "\(name): \($0.value): \($0.reason ?? "")" }
                    ?? "\(name): no address of it is known")
        }
        return lines
    }

    /// The guest's first published name within `domains`, without the trailing dot.
    private func name(of guest: GuestListAnswer.GuestSummary) -> String? {
        guest.names.map { $0.hasSuffix(".") ? String($0.dropLast()) : $0 }
            .first { name in domains.contains { name.hasSuffix(".\($0)") } }
    }

    /// Queries this host's DNS endpoints for `name`, until one returns an address of the guest.
    private func ask(
        for name: String, of guest: GuestListAnswer.GuestSummary, _ status: StatusAnswer
    ) async -> Outcome {
        guard let server = status.nameServer else {
            return .obstructed(["the name server of this host is switched off"])
        }
        let places = server.endpoints.compactMap { Endpoint(listen: $0) }
        guard !places.isEmpty else {
            return .obstructed([
                """
                this host does not answer DNS queries: \
                \(server.problem ?? "the name server is starting")
                """
                    + (server.remedy.map { "; \($0)" } ?? "")
            ])
        }
        var lines: [String] = []
        for place in places {
            let isIPv4 = guest.addresses.contains { IPAddress($0)?.isIPv4 == true }
            let server = NameServerEndpoint(address: place.reachable, port: place.port)
            switch await AddressLookup.ask(server, for: name, isIPv4: isIPv4) {
            case .addresses(let found):
                if let address = found.first(where: guest.addresses.contains) {
                    return .resolved(name: name, address: address, server: "\(server)")
                }
                lines.append("\(place) does not know the address of \(name) yet")
            case .refusal(let code): lines.append("\(place) answers \(code) for \(name)")
            case .silence(let reason):
                lines.append("DNS at \(place): \(reason); check whether a firewall blocks it")
            }
        }
        return .obstructed(lines)
    }
}

extension Endpoint {
    /// The address that this host itself can send queries to.
    fileprivate var reachable: String { isWildcard ? (isIPv6 ? "::1" : "127.0.0.1") : "\(address)" }
}
