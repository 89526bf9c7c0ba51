import ClusterState
import Consensus
import Inventory
import NodeEnrolment
import Testing

@testable import ClusterMembership

/// Members introduce themselves to node 1, which was away. By its own state, 1, 2 and 3 are
/// members, and 9 was removed.
@Suite struct PeerIntroductionsTests {
    private static let cluster = ClusterID(high: 7, low: 7)
    private static let other = ClusterID(high: 8, low: 8)

    private static func node(_ number: UInt64) -> NodeID { NodeID(high: 0, low: number) }

    private static func identity(_ number: UInt64, in cluster: ClusterID = cluster) -> String {
        MemberURI(cluster: cluster, node: node(number)).text
    }

    private static func contacts(_ numbers: UInt64...) -> [JoinReply.Contact] {
        numbers.map {
            JoinReply.Contact(
                replica: 100 + $0, identity: identity($0), addresses: ["192.0.2.\($0):8553"])
        }
    }

    private func knowledge(
        hasLeader: Bool = false, replica: UInt64 = 101, members: Set<UInt64> = [1, 2, 3],
        enrolled: Set<UInt64>? = nil
    ) -> PeerIntroductions.Knowledge {
        PeerIntroductions.Knowledge(
            own: (Self.node(1), replica), cluster: Self.cluster, hasLeader: hasLeader,
            members: Set(members.map(Self.node)), former: [Self.node(9)],
            enrolled: enrolled.map { Set($0.map(Self.node)) })
    }

    private func known(_ introductions: Held) -> Set<UInt64> {
        Set(introductions.left(members: [], former: []).map { $0.replica.number - 100 })
    }

    /// A class, since `#expect` cannot call a mutating method.
    private final class Held {
        private var value = PeerIntroductions()

        func record(
            _ contacts: [JoinReply.Contact], from identity: String,
            _ knowledge: PeerIntroductions.Knowledge
        ) -> Bool {
            value.record(contacts, from: identity, knowledge)
        }

        func left(members: Set<NodeID>, former: Set<NodeID>) -> [Peer] {
            value.left(members: members, former: former)
        }
    }

    @Test func thoseThatReplacedAllOthersAreFollowed() {
        let introductions = Held()
        let reported = Self.contacts(1, 4, 5)
        #expect(introductions.record(reported, from: Self.identity(4), knowledge()))
        #expect(known(introductions) == [4, 5])
        // Contacts that are known already are no change; nor are members in the node's own state.
        #expect(!introductions.record(reported, from: Self.identity(5), knowledge()))
        #expect(
            !introductions.record(Self.contacts(1, 2, 4, 5), from: Self.identity(4), knowledge()))
    }

    /// A node that hears a leader is up to date. A removed member is not believed.
    @Test func whoHearsALeaderBelievesNothing() {
        let introductions = Held()
        #expect(
            !introductions.record(
                Self.contacts(1, 4), from: Self.identity(4), knowledge(hasLeader: true)))
        #expect(known(introductions) == [])
    }

    @Test func whoWasRemovedIsNotHeard() {
        let introductions = Held()
        #expect(
            !introductions.record(Self.contacts(1, 4, 9), from: Self.identity(9), knowledge()))
        // Nor does another member bring the removed one back.
        #expect(introductions.record(Self.contacts(1, 4, 9), from: Self.identity(4), knowledge()))
        #expect(known(introductions) == [4])
    }

    /// Root removed the node's entry from the shared directory.
    @Test func whoIsNotEnrolledIsNotHeard() {
        let introductions = Held()
        #expect(
            !introductions.record(
                Self.contacts(1, 4), from: Self.identity(4), knowledge(enrolled: [1, 5])))
        #expect(
            introductions.record(
                Self.contacts(1, 4, 5), from: Self.identity(5), knowledge(enrolled: [1, 5])))
        #expect(known(introductions) == [5])
    }

    @Test func whatDoesNotFitIsRefused() {
        let introductions = Held()
        let whole = Self.contacts(1, 4)
        var foreign = whole
        foreign[1].identity = Self.identity(4, in: Self.other)
        var broken = whole
        broken[0].replica = 0
        let refused: [([JoinReply.Contact], String, PeerIntroductions.Knowledge)] = [
            // Contacts without this node, or with another number for it.
            (Self.contacts(4), Self.identity(4), knowledge()),
            (whole, Self.identity(4), knowledge(replica: 102)),
            // Contacts without the caller, of another cluster, broken or missing; no identity.
            (Self.contacts(1, 5), Self.identity(4), knowledge()),
            (whole, Self.identity(4, in: Self.other), knowledge()),
            (foreign, Self.identity(4), knowledge()), (broken, Self.identity(4), knowledge()),
            (whole, "pipam://x", knowledge()), ([], Self.identity(4), knowledge()),
            // A caller that is known as a member, and a host that is no member itself.
            (whole, Self.identity(2), knowledge()),
            (whole, Self.identity(4), knowledge(members: [2, 3])),
            (
                (0...UInt64(PeerIntroductions.maximumCount)).map { Self.contacts($0 + 1)[0] },
                Self.identity(4), knowledge()
            ),
        ]
        for (contacts, identity, knowledge) in refused {
            #expect(!introductions.record(contacts, from: identity, knowledge), "\(identity)")
        }
        #expect(known(introductions) == [])
    }

    @Test func itsOwnStateGoesBeforeWhatItWasTold() {
        let introductions = Held()
        #expect(
            introductions.record(Self.contacts(1, 4, 5, 6), from: Self.identity(4), knowledge()))
        let left = introductions.left(
            members: [Self.node(1), Self.node(4)], former: [Self.node(5)])
        #expect(left.map(\.replica.number) == [106])
        #expect(known(introductions) == [6])
    }

    @Test func theRequestSurvivesItsTrip() {
        let request = PeerRequest.introduction(Self.contacts(1, 4))
        #expect(PeerRequest(request.octets) == request)
        for length in request.octets.indices {
            let cut = PeerRequest(Array(request.octets.prefix(length)))
            #expect(cut != request)
        }
    }
}
