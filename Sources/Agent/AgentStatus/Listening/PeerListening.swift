package import PeerConnections
package import Problems

/// Explains to operators why other members cannot reach this host.
package enum PeerListening {
    /// Turns a failure to listen into a problem, naming the program that holds the port if known.
    package static func problem(
        _ error: PeerError, holder: (UInt16) -> String? = { PortHolder.name(ofTCPPort: $0) }
    ) -> Problem {
        if case .addressNotHere(let address) = error {
            return Problem(
                .memberPortClosed, .agent,
                """
                members cannot reach this host at \(address): no interface of this host has the \
                address
                """,
                remedies: ["correct cluster.listen, or bring the interface up"])
        }
        guard case .cannotListen(let address, let reason) = error else {
            return Problem(.memberPortClosed, error: error)
        }
        let port = address.split(separator: ":").last.flatMap { UInt16($0) }
        let place: Phrase = "members cannot reach this host at \(address): \(reason)"
        if let port, let holder = holder(port) {
            return Problem(
                .memberPortClosed, .agent, "\(place), by \(holder)",
                remedies: ["stop that program, or set another port in cluster.listen"])
        }
        return Problem(
            .memberPortClosed, .agent, place,
            remedies: [
                "stop what listens there (`ss -ltnp`, as root, names it), or correct cluster.listen"
            ])
    }
}
