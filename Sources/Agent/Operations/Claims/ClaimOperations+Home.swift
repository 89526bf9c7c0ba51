import ClusterMembership
import ClusterState
import Control
import ControlServing
import FoundationEssentials
import Inventory
import PeerConnections
import StateStorage

/// Only home has the settings and secrets of the IPAM servers, which know addresses that others
/// hold. So it makes the claims of the other sites, once these have checked the caller's rights.
extension ClaimOperations {
    private struct ForwardedClaim: Codable {
        /// The encoded `ClaimRequest`.
        let request: Data
        let terms: Terms
        let mayRead: Bool
        var author: ControlAuthor?
    }

    private static let timeout = Duration.seconds(50)

    /// Has the leader make the claim; `nil` if this host can do so.
    func grantAtHome(_ request: ClaimRequest, _ terms: Terms) async throws(ControlError)
        -> AddressAnswer?
    {
        let site = store.site
        guard let cluster = peers.cluster, let leader = await store.lead.leader,
            await store.read({ $0.sites.home != site && !$0.settings.ipamServers.isEmpty })
        else { return nil }
        var claim = ForwardedClaim(
            request: Data(request.octets), terms: terms, mayRead: mayRead,
            author: ControlAuthor.current)
        claim.author?.host = peers.nodeName
        let octets: [UInt8]
        do {
            octets = try await cluster.ask(
                leader, PeerRequest.claim(PeerJSON.encode(claim)).octets, within: Self.timeout)
        } catch {
            throw .unknownOutcome(
                "the leader did not answer: \(error)", remedy: "try again with the same key")
        }
        let answer = try JSONText.decode(
            AddressAnswer.self, from: try ForwardedAnswer(octets: octets).content())
        try await store.catchUp()
        return answer
    }

    /// Makes a claim for a host of another site, and returns the encoded answer.
    func answer(forwarded octets: [UInt8]) async -> [UInt8] {
        guard let claim = PeerJSON.decode(ForwardedClaim.self, octets),
            let request = try? ClaimRequest(octets: Array(claim.request))
        else { return [] }
        let caller = claim.mayRead ? nil : RemoteCaller(RemoteUser("", right: .nothing))
        return await ControlAuthor.$current.withValue(claim.author) {
            await RemoteCaller.$current.withValue(caller) {
                do throws(ControlError) {
                    return ForwardedAnswer(
                        status: 200,
                        body: try JSONText.encode(try await grant(request, claim.terms)))
                } catch {
                    return ForwardedAnswer(error)
                }
            }
        }.encoded()
    }
}
