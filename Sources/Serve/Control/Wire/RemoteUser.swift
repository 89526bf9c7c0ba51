import URLEncoding

/// A user who calls through `pipam web`, which checks the login and identifies the user to the
/// agent in HTTP headers. These contain neither ticket nor token.
package struct RemoteUser: Hashable, Sendable {
    /// A user's cluster-wide access level, in ascending order.
    package enum Right: String, Hashable, Sendable {
        case nothing, look, change
    }

    /// The user's name, such as "anna@pve"; for an API token, its owner's.
    package let name: String
    package let right: Right
    /// The user came with an API token, and not with a browser.
    package let hasToken: Bool
    /// The paths in Proxmox on which the user was found to have `privilege(on:)`.
    package var granted: [String]

    /// The HTTP headers that carry a remote user. In a refusal, `needs` lists the Proxmox paths
    /// that would suffice in `granted`.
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

    /// The Proxmox privilege that a claim needs on a guest's or a bridge's ACL path.
    package static func privilege(on path: String) -> String {
        path.hasPrefix("/vms/") ? "VM.Config.Network" : "SDN.Use"
    }

    /// The HTTP header fields that identify this user to the agent.
    package var fields: [(name: String, value: String)] {
        [
            (Self.headers.name, URLText.encoded(name)), (Self.headers.right, right.rawValue),
            (Self.headers.token, "\(hasToken)"),
        ] + (granted.isEmpty ? [] : [(Self.headers.granted, granted.joined(separator: " "))])
    }
}
