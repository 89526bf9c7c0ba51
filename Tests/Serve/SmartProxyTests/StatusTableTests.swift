import HTTPClient
import JSON
import SmartProxy
import Synchronization
import Testing

/// The proxy answers with the statuses and bodies of Foreman's own Smart Proxy, row by row.
@Suite struct StatusTableTests {
    /// One request and its answer. Rows of a table follow each other on one proxy.
    struct Row {
        let method: HTTPRequest.Method
        let target: String
        let form: String?
        let status: Int
        let body: String

        init(
            _ method: HTTPRequest.Method, _ target: String, _ form: String? = nil, _ status: Int,
            _ body: String = ""
        ) {
            self.method = method
            self.target = target
            self.form = form
            self.status = status
            self.body = body
        }
    }

    private func check(
        _ rows: [Row], change: (inout SmartProxySettings) -> Void = { _ in }
    ) async throws {
        try await RunningProxy.with(change: change) { proxy in
            for row in rows {
                let answer = try await proxy.send(row.method, row.target, form: row.form)
                #expect(
                    answer.status == row.status && answer.text == row.body,
                    "\(row): \(answer.status) \(answer.text)")
            }
        }
    }

    // MARK: Root

    @Test func rootModule() async throws {
        try await check([
            Row(.get, "/features", nil, 200, #"["dhcp","dns","externalipam","logs"]"#),
            Row(.head, "/features", nil, 200),
            Row(
                .get, "/version", nil, 200,
                #"{"version":"3.13.0","modules":{"dhcp":"3.13.0","dns":"3.13.0","#
                    + #""externalipam":"3.13.0","logs":"3.13.0"}}"#),
            Row(.get, "/features/", nil, 404, "Requested url was not found"),
            Row(.get, "/v2/features/", nil, 404, "Requested url was not found"),
            Row(.get, "/", nil, 404, "Requested url was not found"),
            Row(.post, "/features", "", 404, "Requested url was not found"),
            Row(.get, "/logs/?from_timestamp=x", nil, 400, #"invalid value for Float(): "x""#),
        ])
    }

    @Test func modulesThatAreOffAreListed() async throws {
        try await RunningProxy.with(change: { $0.modules = [.dns] }) { proxy in
            let features = try JSONValue(parsing: await proxy.send(.get, "/v2/features").body)
            #expect(features["dns"]?["state"]?.text == "running")
            #expect(features["dns"]?["settings"]?["use_provider"]?.text == "dns_pipam")
            #expect(features["dhcp"]?["state"]?.text == "disabled")
            #expect(try await proxy.send(.get, "/features").text == #"["dns"]"#)
            #expect(try await proxy.send(.get, "/dhcp").status == 404)
        }
    }

    @Test func logsReportWhatWasAsked() async throws {
        try await RunningProxy.with { proxy in
            _ = try await proxy.send(
                .get, "/dhcp/10.0.0.0", headers: [("X-Request-Id", "6bd98bde-4711")])
            let logs = try JSONValue(
                parsing: await proxy.send(.get, "/logs/?from_timestamp=0").body)
            let entry = logs["logs"]?.elements?.first
            #expect(entry?["level"]?.text == "WARN")
            #expect(entry?["request_id"]?.text == "6bd98bde")
            #expect(entry?["message"]?.text?.hasPrefix("GET /dhcp/10.0.0.0 404") ?? false)
            #expect(logs["info"]?["size"]?.integer == 2000)
            #expect(proxy.log.counts.values.reduce(0, +) == 2)
        }
    }

    // MARK: DNS

    private static let usage = "'create' requires fqdn, value, and type parameters"

    @Test func recordsAreMade() async throws {
        let arpa = "61.50.168.192.in-addr.arpa"
        try await check([
            Row(.post, "/dns/", "fqdn=h1.example.com&value=192.168.50.61&type=A", 200),
            Row(.post, "/dns", "fqdn=h1.example.com&value=192.168.50.61&type=a", 200),
            Row(
                .post, "/dns/", "fqdn=h1.example.com&value=192.168.50.62&type=A", 409,
                "'h1.example.com 'is already in use"),
            Row(.post, "/dns/", "fqdn=h1.example.com&value=2001:DB8:0::1&type=AAAA", 200),
            Row(.post, "/dns/?fqdn=a.example.com&value=h1.example.com&type=CNAME", "", 200),
            Row(.post, "/dns/", "fqdn=h1.example.com&value=\(arpa)&type=PTR", 200),
            Row(
                .post, "/dns/", "fqdn=h2.example.com&value=\(arpa)&type=PTR", 409,
                "'\(arpa)' is already in use"),
            Row(
                .post, "/dns/", "fqdn=_sip._tcp.example.com&value=0+5+5060+h1.example.com&type=SRV",
                200),
            Row(.post, "/dns/", "fqdn=h1.example.com&value=1.2.3.4", 400, Self.usage),
            Row(
                .post, "/dns/", "fqdn=h1.example.org&value=1.2.3.4&type=A", 400,
                "Unable to determine zone for h1.example.org.. Zone must exist in pipam."),
            Row(
                .post, "/dns/", "fqdn=h1.example.com&value=1.2.3.4&type=MX", 400,
                "unrecognized 'type' parameter: MX"),
            Row(
                .post, "/dns/", "fqdn=h1.example.com&value=192.168.50.61&type=PTR", 400,
                "Invalid reverse DNS 192.168.50.61"),
            Row(
                .post, "/dns/", "fqdn=h1.example.com&value=\(arpa).&type=PTR", 400,
                "Invalid reverse DNS \(arpa)."),
            Row(
                .post, "/dns/", "fqdn=_s.example.com&value=0+5+0+h1&type=SRV", 400,
                "Invalid DNS SRV value 0 5 0 h1"),
        ])
    }

    @Test(arguments: ["-h1", "h_1", "*", "h1\n.evil", "a..b", "h1 ", "h1/", "ä"])
    func hostileNamesAreRefused(label: String) async throws {
        let encoded = label.utf8.map { "%" + ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
        try await check([
            Row(
                .post, "/dns/", "fqdn=\(encoded).example.com&value=1.2.3.4&type=A", 400,
                "Invalid DNS name \(label).example.com")
        ])
    }

    @Test func recordsAreRemoved() async throws {
        let arpa = "61.50.168.192.in-addr.arpa"
        try await check([
            Row(.post, "/dns/", "fqdn=h1.example.com&value=192.168.50.61&type=A", 200),
            Row(.post, "/dns/", "fqdn=h1.example.com&value=\(arpa)&type=PTR", 200),
            Row(.delete, "/dns/h1.example.com/a", nil, 400, "unrecognized 'type' parameter: a"),
            Row(.delete, "/dns/h1.example.com/", nil, 200),
            Row(
                .delete, "/dns/h1.example.com/A", nil, 404,
                "there is no record h1.example.com. A"),
            Row(.delete, "/dns/\(arpa)", nil, 200),
            Row(.get, "/dns/h1.example.com", nil, 404, "Requested url was not found"),
            Row(.delete, "/dns/", nil, 404, "Requested url was not found"),
            Row(.delete, "/dns/h1.example.com/PTR", nil, 400, "Invalid reverse DNS h1.example.com"),
        ])
    }

    // MARK: External IPAM

    private static let unknownGroup = """
        {"error":"Group not found in External IPAM. Name a section of phpIPAM that has a subnet in \
        ipam.phpipam.claim_networks, or run: pipamctl network set NETWORK --group GROUP"}
        """

    @Test func externalIPAM() async throws {
        let subnet = "/ipam/subnet/192.168.50.0/24"
        let found = #"{"subnet":"192.168.50.0","mask":"24","description":""}"#
        try await check([
            Row(.get, "/ipam/groups", nil, 200, #"[{"name":"Lab / one","description":null}]"#),
            Row(
                .get, "/ipam/groups/Lab+%2F+one", nil, 200,
                #"{"name":"Lab / one","description":null}"#),
            Row(.get, "/ipam/groups/other", nil, 200, Self.unknownGroup),
            Row(.post, "\(subnet)/192.168.50.9?group=other", nil, 500, Self.unknownGroup),
            Row(.get, "/ipam/groups/Lab+%2F+one/subnets", nil, 200, "[\(found)]"),
            Row(.get, "\(subnet)?group", nil, 200, found),
            Row(.get, "\(subnet)?group=Lab+%2F+one", nil, 200, found),
            Row(
                .get, "/ipam/subnet/192.168.60.0/24", nil, 404,
                #"{"error":"Subnet not found in External IPAM"}"#),
            Row(
                .get, "/ipam/subnet/192.168.50.5/24", nil, 400,
                #"{"error":"Network address 192.168.50.5 should be 192.168.50.0 with prefix 24"}"#),
            Row(.get, "\(subnet)/next_ip?mac=&group=", nil, 200, #"{"data":"192.168.50.40"}"#),
            Row(
                .get, "/ipam/subnet/2001:db8::/64/next_ip?mac=52:54:00:00:00:01", nil, 200,
                #"{"data":"2001:db8::2"}"#),
            Row(.get, "\(subnet)/next_ip?mac=x", nil, 400, #"{"error":"Mac address is invalid"}"#),
            Row(
                .get, "/ipam/subnet/192.168.60.0/24/next_ip", nil, 500,
                #"{"error":"Subnet not found in External IPAM"}"#),
            Row(.get, "\(subnet)/192.168.50.41", nil, 200, "false"),
            Row(.post, "\(subnet)/192.168.50.41?group=", "", 201),
            Row(.get, "\(subnet)/192.168.50.41", nil, 200, "true"),
            Row(
                .post, "\(subnet)/192.168.50.41", "", 500,
                #"{"error":"Unable to add IP to External IPAM"}"#),
            Row(.delete, "\(subnet)/192.168.50.41?group=", nil, 204),
            Row(
                .delete, "\(subnet)/192.168.50.41", nil, 500,
                #"{"error":"Unable to delete IP from External IPAM"}"#),
            Row(
                .get, "\(subnet)/10.0.0.1", nil, 400,
                #"{"error":"IP 10.0.0.1 is not in 192.168.50.0/24"}"#),
            Row(.get, "\(subnet)/x", nil, 400, #"{"error":"IP address is invalid"}"#),
        ])
    }

    @Test func theOtherDialectNamesTheResult() async throws {
        try await check(
            [
                Row(
                    .get, "/ipam/subnet/192.168.50.0/24/192.168.50.41", nil, 200,
                    #"{"result":false}"#)
            ], change: { $0.dialect = .core })
    }

    @Test func whatIsFullIsNoError() async throws {
        try await RunningProxy.with { proxy in
            proxy.service.state.withLock { $0.isFull = true }
            let answer = try await proxy.send(.get, "/ipam/subnet/192.168.50.0/24/next_ip")
            #expect(answer.status == 200)
            #expect(answer.text == #"{"error":"No free addresses found"}"#)
            let unused = try await proxy.send(.get, "/dhcp/192.168.50.0/unused_ip?")
            #expect(unused.status == 200 && unused.text == #"{"ip":null}"#)
        }
    }
}
