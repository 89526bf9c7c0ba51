import Testing

@testable import HTTPServer
@testable import SmartProxy

/// Which clients have access, and how others are refused.
@Suite struct AccessTests {
    private func refusal(
        of client: ServedRequest.Client, trusting hosts: Set<String>?, path: Substring = "/"
    ) async -> ProxyFailure? {
        let access = ProxyAccess(trustedHosts: hosts) { address throws(ProvisioningError) in
            switch address {
            case "192.0.2.1": return "foreman.example.com"
            case "192.0.2.2":
                throw .notFound(
                    "untrusted client has no matching forward DNS lookup - evil.test (\(address))")
            default: throw .notFound("unable to resolve hostname for ip address \(address)")
            }
        }
        do throws(ProxyFailure) {
            try await access.check(client, path: path)
            return nil
        } catch {
            return error
        }
    }

    private func client(
        _ name: String?, hasCertificate: Bool = true
    ) -> ServedRequest.Client {
        ServedRequest.Client(
            address: "192.0.2.1", isOverTLS: true, hasCertificate: hasCertificate, commonName: name)
    }

    @Test func overHTTPSTheCertificateCounts() async {
        let trusted: Set = ["foreman.example.com"]
        #expect(await refusal(of: client("Foreman.example.com"), trusting: trusted) == nil)
        #expect(await refusal(of: client("anybody"), trusting: nil) == nil)
        let none = client(nil, hasCertificate: false)
        #expect(
            await refusal(of: none, trusting: trusted)
                == ProxyFailure(403, "could not read client cert from environment"))
        #expect(
            await refusal(of: none, trusting: nil)
                == ProxyFailure(403, "No client SSL certificate supplied"))
        #expect(
            await refusal(of: client(nil), trusting: trusted)
                == ProxyFailure(403, "could not read CN from the client certificate"))
        #expect(
            await refusal(of: client("evil.test"), trusting: trusted, path: "")
                == ProxyFailure(
                    403,
                    "Untrusted client evil.test attempted to access . Check :trusted_hosts: in "
                        + "settings.yml"))
        #expect(await refusal(of: client("foreman.example.com"), trusting: [])?.status == 403)
    }

    @Test func overHTTPTheAddressCounts() async {
        let trusted: Set = ["foreman.example.com"]
        let texts = [
            "192.0.2.1": nil,
            "192.0.2.2":
                "untrusted client has no matching forward DNS lookup - evil.test (192.0.2.2)",
            "192.0.2.3": "unable to resolve hostname for ip address 192.0.2.3",
        ]
        for (address, text) in texts {
            let client = ServedRequest.Client(address: address)
            #expect(
                await refusal(of: client, trusting: trusted) == text.map { ProxyFailure(403, $0) })
            #expect(await refusal(of: client, trusting: nil) == nil)
        }
    }
}
