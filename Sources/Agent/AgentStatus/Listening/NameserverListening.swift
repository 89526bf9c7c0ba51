import ConfigurationFiles
package import Control
package import Inventory
package import Nameserver
package import Problems

/// Explains to operators why the name server does not listen.
package struct NameserverListening {
    /// The problem to report, naming the program that holds the port if the kernel reveals it.
    package let problem: Problem
    /// The endpoint that is in use, if the kernel does not reveal by which program.
    package private(set) var taken: StatusAnswer.TakenEndpoint?
    /// The port is left to another program, and not tried again.
    package private(set) var isYielding = false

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
        problem = Self.portTaken(
            "\(endpoint) \(transport) is taken by \(holder)",
            remedies: ["stop that program, or set another address in \(key)"])
    }

    /// Explains that the endpoint is left to the program that had it first.
    ///
    /// - Parameter record: the file that says so.
    package init(yielding endpoint: Endpoint, record: String) {
        isYielding = true
        let holder =
            PortHolder.name(of: endpoint, over: .udp) ?? PortHolder.name(of: endpoint, over: .tcp)
        if holder == nil { taken = .init(endpoint: "\(endpoint)", transport: "udp") }
        problem = Self.portTaken(
            "\(endpoint) " + (holder.map { "is taken by \($0)" } ?? "was taken by another program")
                + ", which had it first, so pipam leaves it alone even while it is free",
            remedies: [
                "while that program runs, choose another port with `pipamctl setup`",
                "if pipam should have this one, stop that program for good and run `rm \(record)`",
            ])
    }

    /// Explains that no interface of this host has the listen address.
    ///
    /// - Parameter followsHost: `nameserver.listen` is not set.
    package init(lacking endpoint: Endpoint, followsHost: Bool) {
        let correction: Phrase =
            followsHost
            ? "write the new address of \(LocalHost.name()) into /etc/hosts, which pipam follows"
            : "correct nameserver.listen and run `systemctl restart pipam`"
        problem = Problem(
            .nameServerDown, .agent,
            "DNS is not answered at \(endpoint): no interface of this host has the address",
            remedies: [
                Remedy(
                    "bring the interface up",
                    """
                    if the address has changed, \(correction), or run `pipamctl setup --listen \
                    ADDRESS`
                    """
                )
            ])
    }

    private static func portTaken(_ reason: String, remedies: [Remedy]) -> Problem {
        Problem(
            .nameServerDown, .agent, "the name server cannot listen: \(reason)", message: reason,
            remedies: remedies)
    }
}
