/// The operations on the cluster of agents and its members.
/// - Group: cluster
package enum ClusterAPI {
    /// Get the cluster's status as this node sees it.
    /// - ID: getCluster
    package static let status = ControlOperation<Void, ClusterStatusAnswer>(
        .get("/v1/cluster", reading: .stale, remote: .readOnly))

    /// List the members and the hosts that wait to join.
    /// - ID: listMembers
    package static let members = ControlOperation<Void, ClusterMembersAnswer>(
        .get(
            "/v1/cluster/members", reading: .linearizable, membersMayAsk: true,
            answeredBy: .leaderIfAny))

    /// Make a token that lets one host join, once.
    ///
    /// Whoever joins gets the cluster's secrets, so this needs root.
    /// - ID: makeToken
    /// - Example: {expires_seconds: 900}
    package static let makeToken = ControlOperation<ClusterTokenRequest, ClusterTokenAnswer>(
        .post("/v1/cluster/token", access: .root, membersMayAsk: true), defaults: .init(),
        fields: [
            Field(
                "expires_seconds", \.expiresSeconds,
                .number(ClusterTokenRequest.expirySecondsBounds)),
            Field("witness", \.witness, .flag),
        ])

    /// Join this host to a cluster.
    /// - ID: joinCluster
    /// - Example: {token: pipam1.c2VjcmV0}
    package static let join = ControlOperation<ClusterJoinRequest, ClusterJoinAnswer>(
        .post("/v1/cluster/join"), defaults: .init(token: ""),
        fields: [
            Field("token", \.token, .text(ClusterTokenAnswer.maximumOctets)).required(),
            Field("address", \.address, .text(ClusterJoinRequest.maximumAddressOctets)),
        ])

    /// Hand leadership over and remove this host from the cluster.
    /// - ID: leaveCluster
    /// - Example: {force: false}
    package static let leave = ControlOperation<ClusterLeaveRequest, MembershipAnswer>(
        .post("/v1/cluster/leave"), defaults: .init(),
        fields: [Field("force", \.force, .flag)])

    /// Remove another member.
    /// - ID: removeMember
    /// - Example: {node: pve3}
    package static let remove = ControlOperation<ClusterRemoveRequest, MembershipAnswer>(
        .post("/v1/cluster/remove", membersMayAsk: true, answeredBy: .leader),
        defaults: .init(node: ""),
        fields: [
            Field("node", \.node, .node).required(),
            Field("force", \.force, .flag),
        ])

    /// Let a reinstalled host take the place of the member whose name it has.
    /// - ID: replaceMember
    /// - Request: ClusterReplaceRequest
    /// - `node`: The name that the member and the reinstalled host share.
    /// - Example: {node: pve3}
    package static let replace = ControlOperation<String, ClusterReplaceAnswer>(
        .post("/v1/cluster/replace", membersMayAsk: true), defaults: "",
        fields: [Field("node", \.self, .node).required()])

    /// Transfer leadership to another voter.
    /// - ID: transferLeadership
    /// - Request: ClusterTransferRequest
    /// - `node`: The new leader; by default the most up-to-date voter.
    /// - Example: {node: pve2}
    package static let transfer = ControlOperation<String?, ClusterTransferAnswer>(
        .post("/v1/cluster/transfer", membersMayAsk: true, answeredBy: .leader), defaults: nil,
        fields: [Field("node", \.self, .node)])

    /// Continue with this node alone after the majority is lost for good.
    ///
    /// Makes this node the only member of its cluster, with all the data that it has. Changes that
    /// only the other nodes had are lost. Each of the other hosts has to join again, as a new node
    /// with an empty data directory. Send the request to one node only, the one with the highest
    /// `log.last_index`.
    /// - ID: recoverCluster
    /// - Example: {majority_is_lost: true}
    package static let recover = ControlOperation<ClusterRecoverRequest, ClusterRecoverAnswer>(
        .post("/v1/cluster/recover"), defaults: .init(majorityIsLost: false),
        fields: [
            Field("majority_is_lost", \.majorityIsLost, .flag).required(else: unconfirmed).checked {
                request throws(ControlError) in if !request.majorityIsLost { throw unconfirmed }
            }
        ])

    private static let unconfirmed = ControlError.invalid(
        "majority_is_lost is not true",
        remedy: "read pipamctl cluster recover --help, and set it if the majority is lost for good")
}

/// The body of `POST /v1/cluster/token`.
package struct ClusterTokenRequest: Hashable, Sendable {
    /// How long the token is valid, 60...86,400 seconds.
    package var expiresSeconds: UInt64
    /// Whether the host that joins becomes a witness.
    package var witness: Bool

    /// A token's default lifetime: fifteen minutes, enough to copy it to the other host.
    package static let defaultExpirySeconds: UInt64 = 900
    /// The allowed token lifetimes. A shorter one could expire before use; a longer one is a risk.
    package static let expirySecondsBounds: ClosedRange<UInt64> = 60...86_400

    package init(expiresSeconds: UInt64 = defaultExpirySeconds, witness: Bool = false) {
        self.expiresSeconds = expiresSeconds
        self.witness = witness
    }
}

/// The body of `POST /v1/cluster/join`, on the host that is to join.
package struct ClusterJoinRequest: Hashable, Sendable {
    /// The token that `POST /v1/cluster/token` made on a member.
    package var token: String
    /// The member to connect to, as host or host:port; `nil` for those that the token names.
    package var address: String?

    /// The longest address, in octets: a host name and a port.
    package static let maximumAddressOctets = 261

    package init(token: String, address: String? = nil) {
        self.token = token
        self.address = address
    }
}

/// The body of `POST /v1/cluster/leave`.
package struct ClusterLeaveRequest: Hashable, Sendable {
    /// Leave even if too few of the other voters answer to be a majority.
    package var force: Bool

    package init(force: Bool = false) {
        self.force = force
    }
}

/// The body of `POST /v1/cluster/remove`.
package struct ClusterRemoveRequest: Hashable, Sendable {
    /// The member's name or id; the beginning of an id is enough if it is unique.
    package var node: String
    /// Remove it even if it answers, or if the remaining voters that answer would be no majority.
    package var force: Bool

    package init(node: String, force: Bool = false) {
        self.node = node
        self.force = force
    }
}

/// The body of `POST /v1/cluster/recover`, which is refused unless a person confirms the loss.
package struct ClusterRecoverRequest: Hashable, Sendable {
    /// A person confirms that the majority is lost for good.
    /// - Schema: {enum: [true]}
    package var majorityIsLost: Bool

    package init(majorityIsLost: Bool) {
        self.majorityIsLost = majorityIsLost
    }
}
