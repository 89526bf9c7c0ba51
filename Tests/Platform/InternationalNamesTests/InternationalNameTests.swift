import InternationalNames
import Testing

@Suite struct InternationalNameTests {
    /// The results are those of `idn2`, curl and dig.
    @Test(arguments: [
        ("müller.example", "xn--mller-kva.example"), ("MÜLLER.example.", "xn--mller-kva.example."),
        ("mu\u{308}ller", "xn--mller-kva"), ("straße.example", "xn--strae-oqa.example"),
        ("www.例え.テスト", "www.xn--r8jz45g.xn--zckzah"), ("例え。テスト", "xn--r8jz45g.xn--zckzah"),
        ("пример.испытание", "xn--e1afmkfd.xn--80akhbyknj4f"),
        ("*.büro.example", "*.xn--bro-hoa.example"),
        ("Web_1.Example", "Web_1.Example"), ("@", "@"), ("", ""),
    ])
    func programsAskForASCII(name: String, wanted: String) throws {
        #expect(try InternationalName.ascii(name) == wanted)
    }

    /// RFC 6763 section 4.1.3: instance names of services are UTF-8.
    @Test func namesOfServicesStay() throws {
        #expect(
            try InternationalName.ascii("Drucker Büro._ipp._tcp.büro.example")
                == "Drucker\\032B\\195\\188ro._ipp._tcp.xn--bro-hoa.example")
        #expect(try InternationalName.ascii("b\\195\\188ro.é") == "b\\195\\188ro.\\195\\169")
    }

    @Test(arguments: ["a\u{200D}b\u{E9}", "\u{301}a", String(repeating: "ü", count: 64)])
    func whatIsNoNameIsRefused(name: String) {
        #expect(throws: InternationalName.Refusal.self) { try InternationalName.ascii(name) }
    }
}
