import Inventory
import Testing

@Suite struct WebLinkTests {
    @Test(arguments: [
        "1", "65535", "http://nas", "HTTPS://nas.example:5001/a?b=c@d#e", "http://10.0.5.7:81",
        "https://[2001:db8::7]", "http://[2001:db8::7]:80/", "http://büro.example/ä",
    ])
    func portsAndWebAddressesAreLinks(text: String) { #expect(WebLink.isValid(text)) }

    @Test(arguments: [
        "", "0", "65536", "+80", "nas:80", "//nas", "javascript:alert(1)//http://nas", "ftp://nas",
        " http://nas", "http://", "http:///a", "http://nas:0", "http://a:b@nas", "http://[nas]",
        "http://10.0.5.700", "http://nas/\n", "http://nas\\@a", "http://nas/\u{202E}",
        "http://nas/" + String(repeating: "a", count: WebLink.limitOctets),
    ])
    func nothingElseIs(text: String) { #expect(!WebLink.isValid(text)) }
}
