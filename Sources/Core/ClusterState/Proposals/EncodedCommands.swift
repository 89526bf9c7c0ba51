import ClusterMessages
import Inventory

/// Commands as they are in the log, encoded once for all attempts to propose them. Every agent can
/// read them: it would stop at an entry of the log that it cannot read.
package struct EncodedCommands: Hashable, Sendable {
    /// A `Proposal` message of cluster.proto with nothing but the commands.
    package let octets: [UInt8]

    /// Encodes the commands, and reads them back as the agents will. Throws if that fails.
    package init(_ commands: [Command]) throws(ClusterStateError) {
        var message = MessageProposal()
        message.commands = commands.map(\.message)
        octets = Wire.encode(message)
        _ = try Proposal(decoding: octets)
    }
}
