import ClusterState
import Control
import Testing

@testable import Operations

/// The address of a member's name server to which resolvers forward queries.
@Suite struct ForwardingServerTests {
    private let member = Member(
        node: NodeID(high: 1, low: 1), replica: 1, name: "pve1",
        addresses: ["10.0.0.1:8553", "[fd00::1]:8553"])

    private func endpoints(_ reported: [String]?, isOwn: Bool = false) -> [String]? {
        ForwardingServer(member, reported: reported, port: 5300, isOwn: isOwn)?.endpoints
    }

    /// Resolvers use DNS over TLS only if they are configured to.
    @Test func itIsWhereTheMemberSaysThatItAnswers() {
        #expect(endpoints(["10.0.0.1:53", "10.0.0.1:853 TLS"]) == ["10.0.0.1:53"])
        #expect(endpoints(["[2001:db8::1]:5353"]) == ["[2001:db8::1]:5353"])
        #expect(endpoints([]) == nil)
    }

    @Test func everyAddressIsTheOnesThatTheOthersKnow() {
        #expect(endpoints(["0.0.0.0:53"]) == ["10.0.0.1:53"])
        #expect(endpoints(["[::]:53"]) == ["10.0.0.1:53", "[fd00::1]:53"])
    }

    /// A loopback address is of use only on its own host.
    @Test func theLoopbackIsForTheHostThatWasAsked() {
        #expect(endpoints(["127.0.0.1:53"]) == nil)
        #expect(endpoints(["127.0.0.1:53"], isOwn: true) == ["127.0.0.1:53"])
    }

    @Test func whereASilentMemberAnswersIsAssumed() {
        let server = ForwardingServer(member, reported: nil, port: 5300, isOwn: false)
        #expect(server?.endpoints == ["10.0.0.1:5300", "[fd00::1]:5300"])
        #expect(server?.isAnswering == false)
    }
}
