package import Inventory
package import Nameserver

/// Explains to operators why the name server does not listen.
package enum NameserverListening {
    /// The problem and its remedy. Names the program that has the port, where the kernel tells it.
    package static func problem(
        _ error: NameserverError,
        holder: (Endpoint, Transport) -> String? = { PortHolder.name(of: $0, over: $1) }
    ) -> String {
        guard case .endpointInUse(let endpoint, let transport) = error,
            let holder = holder(endpoint, transport)
        else { return "\(error)" }
        let key = transport == .tls ? "nameserver.tls.listen" : "nameserver.listen"
        return "\(endpoint) \(transport) is taken by \(holder); stop that program, or name another "
            + "address in \(key)"
    }
}
