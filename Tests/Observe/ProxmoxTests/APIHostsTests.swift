import HTTPClient
import Problems
import Testing

@testable import Proxmox

/// The errors for URLs that do not lead to Proxmox's API.
@Suite struct APIHostsTests {
    private static let refused = HTTPError.unreachable(
        "GET x", reason: "nothing listens", remedy: "check the port")

    @Test(arguments: [
        ("https://pve1", "https://pve1:8006"),
        ("https://[2001:db8::1]", "https://[2001:db8::1]:8006"),
        ("http://pve1", "port 80"), ("https://pve1:8006", nil), ("https://[2001:db8::1]:8006", nil),
        ("https://192.0.2.1/", "https://192.0.2.1:8006"),
    ])
    func aURLWithoutPortIsGivenProxmoxs(url: String, hint: String?) {
        let error = APIHosts(urls: [url]).unreachable([0: Self.refused])
        #expect(error.description.contains("nothing listens"))
        #expect(error.remedy.contains(hint ?? "check the port"))
    }

    @Test func theSameFailuresReadTheSameWhicheverCameLast() {
        let hosts = APIHosts(urls: ["https://a:8006", "https://b:8006"])
        let late = HTTPError.timedOut("GET y", after: .seconds(10))
        let one = hosts.unreachable([1: late, 0: Self.refused])
        #expect(one == hosts.unreachable([0: Self.refused, 1: late]))
        #expect(one.description.contains("GET x") && one.description.contains("GET y"))
    }

    @Test func eachHostHasItsOwnCauseAndRemedy() {
        let hosts = APIHosts(urls: ["https://a:8006", "https://b:8006"], isPinned: true)
        let untrusted = HTTPError.untrusted("GET y", reason: "self-signed", fingerprint: "AB:CD")
        let problem = Problem(failure: hosts.unreachable([0: Self.refused, 1: untrusted]))
        let summary = "\(problem.summary)"
        #expect(summary.contains("https://a:8006: nothing listens"))
        #expect(summary.contains("https://b:8006: its certificate is refused"))
        #expect(problem.remedy.contains("AB:CD, add that to the list proxmox.fingerprint"))
        #expect(hosts.refusedSpare(untrusted, at: 1)?.code == .apiCaution)
        #expect(hosts.refusedSpare(Self.refused, at: 1) == nil)
    }

    @Test func namesInLocalAreWarnedOf() {
        let hosts = APIHosts(urls: ["https://pve1.home.local:8006", "https://pve1.localnet:8006"])
        #expect(hosts.multicastHint(for: 0)?.contains("multicast") == true)
        #expect(hosts.multicastHint(for: 1) == nil)
    }

    @Test func whatIsNotProxmoxIsDistinguished() throws {
        let page = HTTPResponse(status: 404, reason: "Not Found", headers: [], body: [])
        let hosts = APIHosts(urls: ["https://pve1"])
        #expect(hosts.foreign(page, for: 0).description.contains("is not Proxmox's API"))
        #expect(hosts.foreign(page, for: 0).remedy.contains("https://pve1:8006"))
        let elsewhere = HTTPResponse(
            status: 301, reason: "", headers: [("Location", "https://pve1:8006/")], body: [])
        #expect(
            hosts.foreign(elsewhere, for: 0).description.contains("redirects to https://pve1:8006/")
        )
    }

    @Test(arguments: [
        ("certificate has expired", "pvecm updatecerts"), ("hostname mismatch", "use a URL"),
        ("certificate is not yet valid", "clocks"), ("self-signed certificate", "pve-root-ca.pem"),
    ])
    func aRefusedCertificateHasItsRemedy(reason: String, remedy: String) {
        let error = ProxmoxError.untrusted(reason: reason, fingerprint: "AB:CD")
        #expect(error.remedy.contains(remedy))
    }
}
