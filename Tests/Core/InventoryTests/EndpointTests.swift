import Inventory
import Testing

@Suite struct EndpointTests {
    @Test(arguments: [
        ("192.0.2.1", "192.0.2.1:53"), ("192.0.2.1:5353", "192.0.2.1:5353"), ("::", "[::]:53"),
        ("[2001:DB8::1]", "[2001:db8::1]:53"), ("[2001:db8::1]:65535", "[2001:db8::1]:65535"),
    ])
    func anEndpointIsReadWithOrWithoutItsPort(text: String, printed: String) {
        #expect(Endpoint(text, defaultPort: 53)?.description == printed)
    }

    @Test(arguments: [
        "", ":53", "192.0.2.1:", "192.0.2.1:0", "192.0.2.1:65536", "192.0.2.1:+53", "[::1",
        "[::1]53", "pve1", "pve1:53",
    ])
    func otherTextsAreNoEndpoints(text: String) {
        #expect(Endpoint(text, defaultPort: 53) == nil)
    }

    @Test func aMemberMayHaveANameInsteadOfAnAddress() {
        #expect(MemberAddress("pve1.example.com")?.text == "pve1.example.com:8553")
        #expect(MemberAddress("2001:db8::1")?.text == "[2001:db8::1]:8553")
        #expect(MemberAddress("[2001:db8::1]:9000")?.host == "2001:db8::1")
        #expect(MemberAddress("pve 1") == nil && MemberAddress("-pve1:8553") == nil)
    }
}
