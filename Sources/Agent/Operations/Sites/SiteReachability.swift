import ClusterMembership
import Inventory
import NodeEnrolment
import OpenSSL
import PeerConnections
import Threads

/// Finds the members of another site that this host cannot reach. One that home cannot dial would
/// join, and never get the log.
struct SiteReachability {
    private static let timeout = Duration.seconds(4)

    /// The members that do not answer.
    let silent: [MemberRoster.Entry]
    private let own: [String]

    /// Knocks at all members at once.
    ///
    /// - Parameter authorities: those of their site, the issuing one first.
    /// - Parameter own: the members on this side.
    init(of members: [MemberRoster.Entry], by authorities: [String], from own: [MemberRoster.Entry])
        async
    {
        self.own = own.flatMap(\.addresses).compactMap { MemberAddress($0)?.host }
        guard let ca = authorities.first.flatMap({ try? Certificate(pem: $0) })?.fingerprint else {
            silent = members
            return
        }
        silent = await members.prefix(PublishedNode.maximumCount).map(\.self).concurrentMap {
            member in
            let answer = try? await PeerJoin.ask(
                addresses: Array(member.addresses.prefix(MemberAddress.maximumCount)), ca: ca,
                within: Self.timeout, request: PeerRequest.knock.octets)
            return answer == nil ? member : nil
        }.compactMap(\.self)
    }

    /// What to do about a member that does not answer.
    func remedy(for member: MemberRoster.Entry) -> String {
        Self.remedy(to: member.addresses, from: own)
    }

    /// What to do if these hosts do not reach one with these addresses.
    static func remedy(to addresses: [String], from hosts: [String]) -> String {
        let target = addresses.first.flatMap { MemberAddress($0) }
        let family = target.flatMap { IPAddress($0.host) }?.family
        // A rule has addresses of one family.
        let sources = hosts.compactMap { IPAddress($0) }.filter {
            $0.family == (family ?? $0.family)
        }
        let port = target?.port ?? MemberAddress.usualPort
        let check =
            """
            check that pipam runs on \(target?.host ?? "that host"), and that routes and firewalls \
            let TCP port \(port) pass both ways
            """
        guard !sources.isEmpty else { return check }
        return check
            + """
            ; if Proxmox's firewall is on there, run there: pvesh create \
            /cluster/firewall/rules 
            """
            + "--action ACCEPT --enable 1 --type in --proto tcp --dport \(port) --source "
            + sources.map(\.description).joined(separator: ",")
    }
}
