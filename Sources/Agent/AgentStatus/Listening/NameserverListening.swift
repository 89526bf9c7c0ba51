package import Control
package import Inventory
package import Nameserver
package import Problems

/// Explains to operators why the name server does not listen.
package struct NameserverListening {
    /// Names the program that has the port, where the kernel tells it.
    package let problem: Problem
    /// The address that is taken, where the kernel does not tell by whom.
    package private(set) var taken: StatusAnswer.TakenEndpoint?

    package init(
        _ error: NameserverError,
        holder: (Endpoint, Transport) -> String? = { PortHolder.name(of: $0, over: $1) }
    ) {
        guard case .endpointInUse(let endpoint, let transport) = error else {
            problem = Problem(.nameServerDown, error: error)
            return
        }
        guard let holder = holder(endpoint, transport) else {
            problem = Problem(.nameServerDown, error: error)
            taken = .init(endpoint: "\(endpoint)", transport: transport == .udp ? "udp" : "tcp")
            return
        }
        let key = transport == .tls ? "nameserver.tls.listen" : "nameserver.listen"
        problem = Problem(
            .nameServerDown, .agent, "\(endpoint) \(transport) is taken by \(holder)",
            remedy: "stop that program, or set another address in \(key)")
    }
}
