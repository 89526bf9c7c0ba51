package import ClusterState
package import ControlServing

extension CommandAuthor {
    /// The author of the request that this task handles; `nil` if the agent acts by itself.
    static var current: CommandAuthor? { ControlAuthor.current.map { CommandAuthor($0) } }

    /// The author of a request.
    ///
    /// - Parameter host: the host that got the request, if the request does not name one.
    package init(_ author: ControlAuthor, host: String = "") {
        self.init(
            user: User(author.user), login: author.login.map { User($0) },
            host: author.host.isEmpty ? host : author.host, request: author.request)
    }
}

extension CommandAuthor.User {
    fileprivate init(_ user: ControlAuthor.User) {
        self.init(number: user.number, name: user.name)
    }
}
