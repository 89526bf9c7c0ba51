import ClusterState
import Control
import ControlServing
import FoundationEssentials
import Inventory
import NodeEnrolment

/// The requests that nodes send each other, besides Raft's messages. Encoded as one octet for the
/// kind, followed by the request.
package enum PeerRequest: Hashable, Sendable {
    /// A request about certificates or tokens, which `EnrolmentHandler` decodes.
    case enrolment([UInt8])
    /// A node asks to become a member.
    case join(JoinCandidate)
    /// A request of the control API that only the leader can answer.
    case control([UInt8])
    /// Asks for the index and digest of a node's state.
    case stateDigest
    /// Sends the member list to a node that may have been away for long: see `PeerIntroductions`.
    case introduction([JoinReply.Contact])
    /// Asks for the digests of zones at certain serials.
    case digests([DigestRequest])
    /// The leader has read the list of guests.
    case list(ListNotice)
    /// Reports to the leader that a member leaves or is back. The answer is 0 if it should retry.
    case presence(Presence)
    /// Asks for the `ProviderDigests` of a member's configuration.
    case providers
    /// Asks whether the sender is still a member.
    case membership(MembershipReport)
    /// Sends recent refusals, which `UpdateNotices` decodes.
    case refusals([UInt8])
    /// Exchanges what was sent by mail.
    case mail([UInt8])
    /// Compares two members' places in Proxmox.
    case place(ProxmoxPlace)
    /// A backup was restored. The answer comes when that has taken effect on the member.
    case restored
    /// Asks for the digest of a node's state at an index. The answer has no octets if the node is
    /// past it, or does not get there within `indexTimeout`.
    case stateDigestAt(UInt64)
    /// Another installation asks to become a site.
    case site([UInt8])
    /// Asks for nothing but an answer, to find out whether this port can be reached.
    case knock
    /// A claim that home makes for another site, since only home can ask the IPAM servers.
    case claim([UInt8])

    /// How long a node waits for the index of `stateDigestAt`.
    package static let indexTimeout = Duration.seconds(3)

    package var octets: [UInt8] {
        switch self {
        case .enrolment(let octets): [1] + octets
        case .join(let candidate): [2] + PeerJSON.encode(candidate)
        case .control(let octets): [3] + octets
        case .stateDigest: [4]
        case .introduction(let contacts): [5] + PeerJSON.encode(contacts)
        case .digests(let requests): [6] + PeerJSON.encode(requests)
        case .list(let notice): [7] + PeerJSON.encode(notice)
        case .presence(let presence): [8] + PeerJSON.encode(presence)
        case .providers: [9]
        case .membership(let report): [10] + PeerJSON.encode(report)
        case .refusals(let octets): [11] + octets
        case .mail(let octets): [12] + octets
        case .place(let place): [13] + PeerJSON.encode(place)
        case .restored: [14]
        case .stateDigestAt(let index): [15] + PeerJSON.encode(index)
        case .site(let octets): [16] + octets
        case .knock: [17]
        case .claim(let octets): [18] + octets
        }
    }

    /// `nil` if the octets cannot be decoded.
    init?(_ octets: [UInt8]) {
        guard let kind = octets.first else { return nil }
        let rest = Array(octets.dropFirst())
        let request: Self? =
            switch kind {
            case 1: .enrolment(rest)
            case 2: PeerJSON.decode(JoinCandidate.self, rest).map(Self.join)
            case 3: .control(rest)
            case 4 where rest.isEmpty: .stateDigest
            case 5: PeerJSON.decode([JoinReply.Contact].self, rest).map(Self.introduction)
            case 6: PeerJSON.decode([DigestRequest].self, rest).map(Self.digests)
            case 7: PeerJSON.decode(ListNotice.self, rest).map(Self.list)
            case 8: PeerJSON.decode(Presence.self, rest).map(Self.presence)
            case 9 where rest.isEmpty: .providers
            case 10: PeerJSON.decode(MembershipReport.self, rest).map(Self.membership)
            case 11: .refusals(rest)
            case 12: .mail(rest)
            case 13: PeerJSON.decode(ProxmoxPlace.self, rest).map(Self.place)
            case 14 where rest.isEmpty: .restored
            case 15: PeerJSON.decode(UInt64.self, rest).map(Self.stateDigestAt)
            case 16: .site(rest)
            case 17 where rest.isEmpty: .knock
            case 18: .claim(rest)
            default: nil
            }
        guard let request else { return nil }
        self = request
    }
}

/// A node that asks to become a member.
package struct JoinCandidate: Codable, Hashable, Sendable {
    /// The node's id, a UUID.
    var node: String
    /// Its replica number in the log.
    var replica: UInt64
    /// The name of its host.
    var name: String
    /// It is a witness: it votes, but reads no guests and answers no DNS.
    var isWitness: Bool
    /// Its addresses, each `host:port`.
    var addresses: [String]
    /// The version of its program.
    var version: String
    /// The highest level that it supports.
    var level: UInt32
    /// The user who let it join by a token.
    var author: ControlAuthor?
    /// Whose guests it would report, if it joins by a token.
    var installation: ProxmoxInstallation?
    /// Its place in Proxmox. It is optional so that a host before 0.8.0 is told why it is refused.
    var place: ProxmoxPlace?
    /// The member that its host was before `pipam reset`.
    var predecessor: NodeID?
    /// The site whose CA has issued its certificate. The member that it has asked fills that in.
    var site: String?

    /// The request in the replicated state's form; `nil` if a field is invalid.
    func request(at site: SiteID) -> ClusterState.JoinRequest? {
        guard let node = NodeID(node), replica != 0, !name.isEmpty, !addresses.isEmpty else {
            return nil
        }
        return ClusterState.JoinRequest(
            node: node, name: name, site: site, kind: isWitness ? .witness : .full,
            addresses: addresses,
            version: version, level: level)
    }
}

/// The leader's answer to a request to join.
package struct JoinReply: Codable, Hashable, Sendable {
    /// What became of the request.
    package enum State: String, Codable, Hashable, Sendable {
        case member
        /// The node is being added, or the cluster is busy: ask again.
        case joining
        /// Another member has the same name: a person has to decide.
        case waiting
        /// The request is refused for good.
        case refused
        /// There is no leader now.
        case leaderless
    }

    /// A member and its addresses.
    package struct Contact: Codable, Hashable, Sendable {
        /// Its replica number in the log.
        var replica: UInt64
        /// The SAN URI of its certificate.
        var identity: String
        /// Its addresses, each `host:port`.
        var addresses: [String]
        /// The name of its site; `nil` if that has none.
        var site: String?
    }

    package var state: State
    /// The reason in words; may be empty.
    package var reason = ""
    /// All members, if the node was let in; otherwise empty.
    var contacts: [Contact] = []

    /// The JSON keys. They must not change, since members of every version read them.
    private enum CodingKeys: String, CodingKey {
        case state = "standing"
        case reason, contacts
    }

    /// All members in the state.
    static func everybody(
        _ state: borrowing ReplicatedState, in cluster: ClusterID
    ) -> [Contact] {
        state.memberList.map { member in
            Contact(
                replica: member.replica,
                identity: MemberURI(cluster: cluster, node: member.node).text,
                addresses: member.addresses, site: member.host.site.key)
        }
    }
}

/// JSON for messages between nodes. Later versions may add fields.
package enum PeerJSON {
    /// Encodes a message for a peer.
    package static func encode(_ value: some Encodable) -> [UInt8] {
        do {
            return Array(try JSONEncoder().encode(value))
        } catch {
            // The values have only texts and numbers, so encoding cannot fail.
            preconditionFailure("encoding \(value): \(error)")
        }
    }

    /// Decodes a peer's JSON message; `nil` if it is malformed.
    package static func decode<Value: Decodable>(_ type: Value.Type, _ octets: [UInt8]) -> Value? {
        // The reason does not matter to the caller.
        try? JSONDecoder().decode(type, from: Data(octets))
    }
}
