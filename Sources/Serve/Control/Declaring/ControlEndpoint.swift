/// The part of an operation that does not depend on its messages: method and path, who may call it,
/// and which host answers.
package struct ControlEndpoint: Hashable, Sendable {
    /// Whether an operation changes anything.
    package enum Kind: Hashable, Sendable {
        /// A GET request, which changes nothing.
        case read
        /// A POST request. It is logged with its author and has the long deadline.
        case action
    }

    /// How a request without the parameter `stale` reads replicated state.
    package enum Reading: Hashable, Sendable {
        /// The answer includes all that was agreed before the request; this needs a quorum.
        case linearizable
        /// The answer is what this node has at the moment.
        case stale
    }

    /// Who may use an operation, of the users whom the control socket admits.
    package enum Access: Hashable, Sendable {
        /// Root, the agent's own user, and the members of the socket's group.
        case everybody
        /// Root and the agent's own user.
        case root
    }

    /// Who may call an operation through `pipam web`.
    package enum Remote: String, Hashable, Sendable {
        /// The operation is available on the control socket only.
        case nobody
        /// Users with `Sys.Audit` on `/` and `VM.Audit` on `/vms`.
        case readOnly = "looking"
        /// Users who have `Sys.Modify` on `/` as well as the privileges for `readOnly`.
        case changing
        /// The users of `changing`, and every API token: for the claims of its own user, and for
        /// the OpenAPI document.
        case claiming
        /// `pipam web` itself, and none of its users.
        case server
    }

    /// Which host answers a request.
    package enum Answerer: Hashable, Sendable {
        case thisHost
        /// The request is forwarded to the leader, and fails if there is none.
        case leader
        /// The request is forwarded to the leader; without one, this host answers.
        case leaderIfAny
    }

    package let kind: Kind
    /// The path, with fields in braces as OpenAPI writes it: `/v1/guests/{vmid}`.
    package let path: String
    /// The default consistency of the answer; `nil` if it has no replicated state.
    package let reading: Reading?
    package let access: Access
    package let remote: Remote
    /// Whether other members may send the request to this one.
    package let membersMayAsk: Bool
    package let answerer: Answerer
    /// Whether the long deadline applies: for actions, and for reads that wait for providers.
    package let isLong: Bool

    package var method: String { kind == .read ? "GET" : "POST" }

    static func get(
        _ path: String, reading: Reading? = nil, remote: Remote = .nobody,
        membersMayAsk: Bool = false, answeredBy answerer: Answerer = .thisHost, isLong: Bool = false
    ) -> Self {
        Self(
            kind: .read, path: path, reading: reading, access: .everybody, remote: remote,
            membersMayAsk: membersMayAsk, answerer: answerer, isLong: isLong)
    }

    static func post(
        _ path: String, access: Access = .everybody, remote: Remote = .nobody,
        membersMayAsk: Bool = false, answeredBy answerer: Answerer = .thisHost
    ) -> Self {
        Self(
            kind: .action, path: path, reading: nil, access: access, remote: remote,
            membersMayAsk: membersMayAsk, answerer: answerer, isLong: true)
    }
}
