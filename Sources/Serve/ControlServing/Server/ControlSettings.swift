import Control

/// The control socket, and the limits on its requests.
package struct ControlSettings: Hashable, Sendable {
    /// The path of the socket, at most 107 octets. Its directory is made if it does not exist.
    package var socketPath = Self.defaultSocketPath
    /// The group whose members may use the socket, besides root and the agent's own user; `nil` for
    /// no group.
    package var group: String? = Self.packageGroup
    /// Whether this is the socket for `pipam web`, whose requests are made for remote users and
    /// limited to the operations open to them. The socket's directory belongs to `group` too.
    package var isForWeb = false
    /// How long a read request may take. Default 30 s.
    package var readDeadline: Duration = .seconds(30)
    /// How long an action may take. Default 10 min.
    package var actionDeadline: Duration = .seconds(600)
    /// How long a connection may be silent before and between requests. Default 10 s.
    package var idleTimeout: Duration = .seconds(10)
    /// Connections served at a time; further ones wait.
    package var connections = Self.maximumConnections

    /// The path that clients use by default.
    package static let defaultSocketPath = ControlClient.defaultSocketPath
    /// The group that the package creates; `nil` if the host does not have it.
    package static var packageGroup: String? {
        SocketAccess.groupNumber("pipam") == nil ? nil : "pipam"
    }

    /// Whether the host has a group of this name.
    package static func groupExists(_ name: String) -> Bool {
        SocketAccess.groupNumber(name) != nil
    }

    /// The default connection limit, which exceeds one user's share (see `RequestShares`).
    package static let maximumConnections = 512
    /// The longest body of a request; operations that take text have limits of their own.
    package static let maximumBodyOctets = 1 << 20
    /// The longest path and query of a request.
    package static let maximumTargetOctets = 8192
    /// All headers of a request together; a request with more gets 400 without a body.
    package static let maximumHeaderOctets = 64 << 10

    package init() {}
}
