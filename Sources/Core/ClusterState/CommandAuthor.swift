import Inventory

/// Who asked for a command at a control socket, as the kernel of that host reports it.
package struct CommandAuthor: Hashable, Sendable {
    /// A user of a host.
    package struct User: Hashable, Sendable {
        package let number: UInt32
        /// The user's name; empty if the host has none for the UID.
        package let name: String

        package init(number: UInt32, name: String) {
            self.number = number
            self.name = name.cut(toOctets: CommandAuthor.textLimitOctets)
        }
    }

    /// The user that the process ran as.
    package let user: User
    /// The user who had logged in, if it is another one: `sudo` and `su` do not change it.
    package let login: User?
    /// The host whose control socket was used; empty for the proposer's host.
    package let host: String
    /// What was asked for, in the words of the control API: "records add".
    package let request: String

    /// Cuts `host` and `request` to 255 octets each.
    package init(user: User, login: User? = nil, host: String = "", request: String = "") {
        self.user = user
        self.login = login
        self.host = host.cut(toOctets: Self.textLimitOctets)
        self.request = request.cut(toOctets: Self.textLimitOctets)
    }

    private static let textLimitOctets = 255
}
