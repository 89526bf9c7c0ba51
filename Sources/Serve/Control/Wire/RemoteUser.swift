/// A user who calls through `pipam web`, which has checked the login and tells the agent in
/// headers. Neither ticket nor token is among them.
package struct RemoteUser: Hashable, Sendable {
    /// What a user may do everywhere, the least first.
    package enum Right: String, Hashable, Sendable {
        case nothing, look, change
    }

    /// Such as "anna@pve"; of a token, its user.
    package let name: String
    package let right: Right
    /// The user came with an API token, and not with a browser.
    package let hasToken: Bool
    /// The paths in Proxmox on which the user was found to have `privilege(on:)`.
    package var granted: [String]

    /// The names of the headers. With `needs`, a refusal names the paths that would do for
    /// `granted`.
    package static let headers = (
        name: "Pipam-User", right: "Pipam-Right", token: "Pipam-Token", granted: "Pipam-Granted",
        needs: "Pipam-Needs"
    )

    package init(_ name: String, right: Right, hasToken: Bool = false, granted: [String] = []) {
        self.name = name
        self.right = right
        self.hasToken = hasToken
        self.granted = granted
    }

    /// What a claim needs on a path: that of a guest, or that of a bridge.
    package static func privilege(on path: String) -> String {
        path.hasPrefix("/vms/") ? "VM.Config.Network" : "SDN.Use"
    }

    /// The user as the agent gets it.
    package var fields: [(name: String, value: String)] {
        [
            (Self.headers.name, PercentCoding.encoded(name)), (Self.headers.right, right.rawValue),
            (Self.headers.token, "\(hasToken)"),
        ] + (granted.isEmpty ? [] : [(Self.headers.granted, granted.joined(separator: " "))])
    }
}
