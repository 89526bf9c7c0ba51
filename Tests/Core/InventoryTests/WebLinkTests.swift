import Inventory
import Testing

@Suite struct WebLinkTests {
    @Test(arguments: [
        "1", "65535", "http://nas", "HTTPS://nas.example:5001/a?b=c@d#e", "http://10.0.5.7:81",
        "https://[2001:db8::7]", "http://[2001:db8::7]:80/", "http://büro.example/ä",
    ])
    func portsAndWebAddressesAreLinks(text: String) { #expect(WebLink.isValid(text)) }

    @Test(arguments: [
        "", "0", "65536", "+80", "a@b:80", "//nas", "javascript:alert(1)//http://nas", "ftp://nas",
        " http://nas", "http://", "http:///a", "http://nas:0", "http://a:b@nas", "http://[nas]",
        "http://10.0.5.700", "http://nas/\n", "http://nas\\@a", "http://nas/\u{202E}",
        "http://nas/" + String(repeating: "a", count: WebLink.limitOctets),
    ])
    func nothingElseIs(text: String) {
        #expect(!WebLink.isValid(text) && WebLink.read(text) == nil)
    }

    @Test(arguments: [
        ("8443", "8443"), ("https:8443", "https://:8443"), ("HTTP:443/a", "http://:443/a"),
        ("10.0.1.5:8443", "https://10.0.1.5:8443"), ("nas:80/a:1", "http://nas:80/a:1"),
        ("[fd00::5]:81", "http://[fd00::5]:81"), ("https://:8443/", "https://:8443/"),
    ])
    func shortFormsAreCompleted(text: String, link: String) { #expect(WebLink.read(text) == link) }
}
