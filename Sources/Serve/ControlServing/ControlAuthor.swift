import Control
import HTTPServer

/// The user who requested a change. It is task-local, so all code that serves the request can read
/// it.
package struct ControlAuthor: Codable, Hashable, Sendable {
    /// The author of the request that this task works for; `nil` for what the agent does by itself.
    @TaskLocal package static var current: ControlAuthor?

    /// A user of a host.
    package struct User: Codable, Hashable, Sendable {
        package let number: UInt32
        /// The user's name; empty if the host has none for the number.
        package let name: String

        package init(number: UInt32, name: String) {
            self.number = number
            self.name = name
        }
    }

    /// The user whose process sent the request.
    package let user: User
    /// The original login user, if `sudo` or `su` made that differ from `user`.
    package let login: User?
    /// The host that received the request; empty for this one.
    package var host: String
    /// The request in words from its path, such as "records add".
    package let request: String

    package init(user: User, login: User? = nil, host: String = "", request: String) {
        self.user = user
        self.login = login
        self.host = host
        self.request = request
    }
}

extension ControlAuthor {
    /// The author behind the process at the other end of a socket.
    ///
    /// - Parameter claimed: the number of the user who had logged in, as the client says; trusted
    ///   from root
    /// only.
    /// - Parameter remote: the user that the process acts for.
    init(_ peer: SocketPeer, claimed: UInt32?, route: Route, for remote: RemoteUser? = nil) {
        if let remote {
            self.init(user: User(number: peer.user, name: remote.name), request: route.words)
            return
        }
        let login = peer.login ?? (peer.user == 0 ? claimed : nil)
        self.init(
            user: User(peer.user),
            login: login.flatMap { $0 == peer.user ? nil : User($0) },
            request: route.words)
    }
}

extension ControlAuthor.User {
    fileprivate init(_ number: UInt32) {
        self.init(number: number, name: LoginUser.name(of: number))
    }
}

extension Route {
    /// "/v1/records/add" as "records add".
    fileprivate var words: String {
        endpoint.path.split(separator: "/").dropFirst().filter { !$0.hasPrefix("{") }
            .joined(separator: " ")
    }
}
