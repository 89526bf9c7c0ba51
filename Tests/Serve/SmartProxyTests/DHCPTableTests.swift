import HTTPClient
import SmartProxy
import Testing

/// Like `StatusTableTests`, for DHCP.
@Suite struct DHCPTableTests {
    private typealias Row = StatusTableTests.Row

    private func check(_ rows: [Row]) async throws {
        try await RunningProxy.with { proxy in
            for row in rows {
                let answer = try await proxy.send(row.method, row.target, form: row.form)
                #expect(
                    answer.status == row.status && answer.text == row.body,
                    "\(row): \(answer.status) \(answer.text)")
            }
        }
    }

    private static let lease =
        #"{"name":"lease-525400bb0001","ip":"192.168.50.101","mac":"52:54:00:bb:00:01","#
        + #""subnet":"192.168.50.0/255.255.255.0","ends":"2026-11-29 00:00:00 UTC","#
        + #""state":"active","type":"lease","next_state":"free","hardware_type":"ethernet"}"#
    private static let host =
        #"{"name":"h1.example.com","ip":"192.168.50.61","mac":"52:54:00:dd:00:01","#
        + #""subnet":"192.168.50.0/255.255.255.0","type":"reservation","deleteable":true,"#
        + #""hardware_type":"ethernet","filename":"pxelinux.0","hostname":"h1.example.com","#
        + #""nextServer":"192.168.50.5"}"#
    /// A guest that has its address without a reservation; no host can reserve it.
    private static let guest =
        #"{"name":"web7.example.com","ip":"192.168.50.7","mac":"bc:24:11:00:00:07","#
        + #""subnet":"192.168.50.0/255.255.255.0","type":"reservation","deleteable":false,"#
        + #""hardware_type":"ethernet","hostname":"web7.example.com"}"#
    private static let form =
        "hostname=h1.example.com&mac=52:54:00:DD:00:01&ip=192.168.50.61&network=192.168.50.0"
        + "&nextServer=192.168.50.5&filename=pxelinux.0&name=h1.example.com&related_macs"

    @Test func networksAndHosts() async throws {
        try await check([
            Row(
                .get, "/dhcp", nil, 200,
                #"[{"network":"192.168.50.0","netmask":"255.255.255.0","options":{"#
                    + #""routers":["192.168.50.1"],"range":["192.168.50.40","192.168.50.60"],"#
                    + #""domain_name":"example.com"}}]"#),
            Row(
                .get, "/dhcp/192.168.50.0", nil, 200,
                #"{"reservations":[],"leases":[\#(Self.lease)]}"#),
            Row(.get, "/dhcp/192.168.50.5", nil, 200, #"{"reservations":[],"leases":[]}"#),
            Row(.get, "/dhcp/10.0.0.0", nil, 404, "Subnet 10.0.0.0 could not found"),
            Row(.get, "/dhcp/2001:db8::", nil, 400, "Invalid IP Address 2001:db8::"),
            Row(.get, "/dhcp/192.168.50.0/mac/52:54:00:BB:0:1", nil, 200, Self.lease),
            Row(
                .get, "/dhcp/192.168.50.0/mac/52:54:00:00:00:09", nil, 404,
                "No DHCP record for MAC 192.168.50.0/52:54:00:00:00:09 found"),
            Row(
                .get, "/dhcp/192.168.50.0/mac/52-54-00-00-00-09", nil, 400,
                "Invalid MAC 52-54-00-00-00-09"),
            Row(
                .get, "/dhcp/192.168.50.0/ip/192.168.50.9", nil, 404,
                "No DHCP records for IP 192.168.50.0/192.168.50.9 found"),
            Row(.get, "/dhcp/192.168.50.0/ip/192.168.50.101", nil, 200, "[\(Self.lease)]"),
            Row(.get, "/dhcp/192.168.50.0/192.168.50.101", nil, 404, "Requested url was not found"),
            Row(.get, "/dhcp/192.168.50.0/ip/192.168.50.7", nil, 200, "[\(Self.guest)]"),
        ])
    }

    @Test func unusedAddresses() async throws {
        let path = "/dhcp/192.168.50.0/unused_ip"
        try await check([
            Row(.get, "\(path)?", nil, 200, #"{"ip":"192.168.50.40"}"#),
            Row(
                .get, "\(path)?mac=52:54:00:00:00:01&from=192.168.50.45&to=192.168.50.50", nil, 200,
                #"{"ip":"192.168.50.45"}"#),
            Row(.get, "\(path)?from=192.168.50.45", nil, 200, #"{"ip":"192.168.50.45"}"#),
            Row(.get, "\(path)?mac=", nil, 400, "Invalid MAC "),
            Row(
                .get, "\(path)?from=10.0.0.1&to=10.0.0.9", nil, 400,
                "Range does not belong to provided subnet"),
            Row(
                .get, "\(path)?from=192.168.50.9&to=192.168.50.1", nil, 400,
                "192.168.50.9 can't be lower IP address than 192.168.50.1 - change the order?"),
            Row(
                .get, "/dhcp/10.0.0.0/unused_ip", nil, 404, "Subnet 10.0.0.0 could not found"),
        ])
    }

    @Test func reservations() async throws {
        let other = "mac=52:54:00:dd:00:02&ip=192.168.50.61&name=h2"
        try await check([
            Row(.post, "/dhcp/192.168.50.0", Self.form, 200),
            Row(.post, "/dhcp/192.168.50.0", Self.form, 200),
            Row(.get, "/dhcp/192.168.50.0/mac/52:54:00:dd:00:01", nil, 200, Self.host),
            Row(.get, "/dhcp/192.168.50.0/ip/192.168.50.61", nil, 200, "[\(Self.host)]"),
            Row(
                .post, "/dhcp/192.168.50.0", other, 409,
                "Record 192.168.50.0/192.168.50.61 already exists"),
            Row(
                .post, "/dhcp/192.168.50.0",
                other + "&related_macs[]=52:54:00:dd:00:01&related_macs[]=52:54:00:dd:00:03", 200),
            Row(
                .post, "/dhcp/192.168.50.0", "mac=52:54:00:dd:00:01&ip=192.168.50.62&name=h1", 409,
                "Hardware address conflict."),
            Row(.post, "/dhcp/192.168.50.0", "ip=192.168.50.62&name=h1", 400, "Invalid MAC "),
            Row(
                .post, "/dhcp/192.168.50.0", "mac=52:54:00:dd:00:04&name=h1", 400,
                "Invalid IP Address "),
            Row(
                .post, "/dhcp/192.168.50.0", "mac=52:54:00:dd:00:04&ip=192.168.50.62", 400,
                "Must provide hostname"),
            Row(
                .post, "/dhcp/10.0.0.0", "mac=52:54:00:dd:00:04&ip=10.0.0.9&name=h", 400,
                "No Subnet detected for: 10.0.0.0"),
            Row(
                .post, "/dhcp/192.168.50.0", "mac=52:54:00:dd:00:04&ip=10.0.0.9&name=h", 400,
                "IP Address 10.0.0.9 does not belong to 192.168.50.0/24"),
            Row(
                .post, "/dhcp/192.168.50.0",
                "mac=52:54:00:dd:00:04&ip=192.168.50.62&name=h&%3CSun%3Eroot=x", 501,
                "Vendor options are not supported: <Sun>root"),
        ])
    }

    @Test func whatIsNotThereIsRemoved() async throws {
        try await check([
            Row(.post, "/dhcp/192.168.50.0", Self.form, 200),
            Row(.delete, "/dhcp/192.168.50.0/mac/52:54:00:DD:00:01", nil, 200),
            Row(.delete, "/dhcp/192.168.50.0/mac/52:54:00:DD:00:01", nil, 200),
            Row(.delete, "/dhcp/10.0.0.0/mac/52:54:00:DD:00:01", nil, 200),
            Row(.post, "/dhcp/192.168.50.0", Self.form, 200),
            Row(.post, "/dhcp/192.168.50.0/ip/192.168.50.61", "_method=DELETE", 200),
            Row(
                .get, "/dhcp/192.168.50.0/ip/192.168.50.61", nil, 404,
                "No DHCP records for IP 192.168.50.0/192.168.50.61 found"),
            Row(.delete, "/dhcp/192.168.50.0/mac/x", nil, 400, "Invalid MAC x"),
            Row(.delete, "/dhcp/192.168.50.0/ip/x", nil, 400, "Invalid IP Address x"),
        ])
    }
}
