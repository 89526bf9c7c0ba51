import Testing

@testable import pipamctl

/// Arguments that people write in several ways.
@Suite struct SpellingTests {
    @Test(arguments: [
        ("pihole", "pi-hole"), ("AdGuard", "adguard-home"), ("watch", "watch"),
        ("unwatch", "unwatch"), ("dismiss", "dismiss"), ("power", "power"), ("-b", "-b"),
    ])
    func resolverTakesTheSpellingsOfSetup(typed: String, command: String) {
        #expect(
            Resolver.spellingOutRecipe(in: ["resolver", typed, "--json"]) == [
                "resolver", command, "--json",
            ])
        #expect(Resolver.spellingOutRecipe(in: ["search", typed]) == ["search", typed])
    }

    @Test(
        arguments: [
            ("a.example", "https://a.example/"),
            ("https://a.example/#/guests", "https://a.example/"),
            ("https://[fd00::1]:8443", "https://[fd00::1]:8443/"), ("http://a.example", nil),
            ("https://a.example/pipam", nil), ("https://me@a.example", nil), ("a b", nil),
            ("", nil),
        ] as [(String, String?)])
    func aLinkIsForTheRootOfAnHTTPSServer(typed: String, page: String?) {
        #expect((try? Web.page(typed)) == page)
    }
}
