import GuardedFiles
import Inventory
import Nameserver

/// Finds out which program has a port that pipam is to use. The kernel reveals that to root, but
/// not to an agent with a user of its own; `pipamctl status` adds it then.
package enum PortHolder {
    /// The program listening on a TCP port, such as `nginx (process 1234)`; `nil` if none is known.
    package static func name(ofTCPPort port: UInt16) -> String? {
        ListeningProgram.name(atTCPPort: port)
    }

    /// The program listening at an endpoint; `nil` if none is known.
    static func name(of endpoint: Endpoint, over transport: Transport) -> String? {
        ListeningProgram.name(
            at: endpoint.address.octets, port: endpoint.port, isUDP: transport == .udp)
    }
}
