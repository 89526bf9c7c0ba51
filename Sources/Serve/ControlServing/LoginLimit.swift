package import Control
package import Inventory

/// What the users of one site's Proxmox may do at most. A login sees all sites or none, so a role
/// that one site's administrator gives must not open the others.
package struct LoginLimit: Sendable {
    private let right: RemoteUser.Right
    private let site: SiteID
    private let isFirst: Bool

    /// - Parameter isFirst: the site was there before the others, so its users' names have no site
    ///   before them.
    package init(_ right: RemoteUser.Right, at site: SiteID, isFirst: Bool) {
        self.right = right
        self.site = site
        self.isFirst = isFirst
    }

    /// The user within the limit, under a name that no other site's user has. Root can read the
    /// state anyway, and a name without a realm is that of a link from `pipamctl web`.
    func applied(to user: RemoteUser) -> RemoteUser {
        guard user.name.contains("@") else { return user }
        let isRoot = user.name == "root@pam" && !user.hasToken
        let isWithin = isRoot || right == .change || user.right == .nothing
        return RemoteUser(
            isFirst ? user.name : site.qualifying(user.name), right: isWithin ? user.right : right,
            hasToken: user.hasToken, granted: user.granted)
    }

    /// The refusal of a user whom only this limit keeps from an operation.
    func refusal(isChange: Bool) -> ControlError {
        let (verb, option) = isChange ? ("change anything", "change") : ("see anything", "look")
        return .notPermitted(
            "the Proxmox users of the site \(site) may not \(verb) in pipam",
            remedy:
                """
                to allow that for all sites, run as root: pipamctl site set \(site) --logins \
                \(option)
                """
        )
    }
}
