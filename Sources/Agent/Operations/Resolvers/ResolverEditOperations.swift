import AgentStatus
import ClusterState
import Control
import ControlServing
import Inventory
import Monitor
import ResolverSetup

/// Changes which resolvers are watched.
struct ResolverEditOperations: Sendable {
    let editor: Editor
    let parts: PartStatus

    var routes: [Route] {
        [
            Route(ResolverAPI.watch, watch), Route(ResolverAPI.unwatch, unwatch),
            Route(ResolverAPI.dismiss, dismiss),
        ]
    }

    func watch(_ request: ResolverRequest) async throws(ControlError) -> EditAnswer {
        let endpoint = try Endpoint(resolver: request.address)
        let isAgent = parts.current.nameserver?.endpoints.contains("\(endpoint)") ?? false
        return try await run(request, .watch(WatchedResolver(endpoint))) { answer, state in
            if isAgent {
                answer.warnings.append(
                    "\(endpoint) is pipam itself; watch the resolver that your computers ask")
            } else if endpoint.address.isLoopback, state.members.count > 1 {
                answer.warnings.append(
                    "any host may do the check, and each has its own \(endpoint.address); better "
                        + "give the address that your computers ask")
            }
        }
    }

    func unwatch(_ request: ResolverRequest) async throws(ControlError) -> EditAnswer {
        let endpoint = try Endpoint(resolver: request.address)
        return try await run(request, .unwatch(WatchedResolver(endpoint))) { answer, state in
            let others = state.resolvers.all.map(\.server.shortText)
            guard answer.outcome == .unchanged, !others.isEmpty else { return }
            answer.warnings = [
                "\(request.address) is not watched; these are: \(others.joined(separator: ", "))"
            ]
        }
    }

    /// Dismisses the setup step that asks the user to configure a resolver.
    func dismiss(_ request: DismissRequest) async throws(ControlError) -> EditAnswer {
        try await run(request, .dismissStep(true)) { _, _ in }
    }

    private func run(
        _ request: some EditRequest, _ edit: ResolverEdit,
        complete: @escaping @Sendable (inout EditAnswer, ReplicatedState) -> Void
    ) async throws(ControlError) -> EditAnswer {
        try await editor.run(request) { _, state throws(ControlError) in
            try PlannedEdit(.resolver(edit), in: state, complete: complete)
        }
    }
}

extension Endpoint {
    /// Reads the address of a resolver that any host could ask.
    init(resolver text: String) throws(ControlError) {
        guard let server = NameServerEndpoint(text), let address = IPAddress(server.address),
            address.isUsable || address.isLoopback
        else {
            throw .invalid(
                "\"\(text)\" is not the address of a resolver",
                remedy: "give its IP address, such as 10.0.0.53 or [fd00::53]:5353; names and "
                    + "link-local addresses are not accepted")
        }
        self.init(address: address, port: server.port)
    }
}
