import Testing

@testable import ClusterMembership

/// Members of different versions answer each other's requests to join.
@Suite struct JoinReplyTests {
    @Test func theKeysAreThoseOfEveryVersion() throws {
        let text = #"{"contacts":[],"reason":"taken","standing":"waiting"}"#
        let reply = try #require(PeerJSON.decode(JoinReply.self, Array(text.utf8)))
        #expect(reply == JoinReply(state: .waiting, reason: "taken", contacts: []))
        let written = String(decoding: PeerJSON.encode(reply), as: UTF8.self)
        #expect(written.split(separator: "\"").contains("standing"))
    }
}
