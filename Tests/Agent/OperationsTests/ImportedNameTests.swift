import Control
import Testing

@testable import AgentTestSupport
@testable import Operations

/// Which device gets a name or note that several rows have, beside the guest web1 at 10.0.0.1.
@Suite struct ImportedNameTests {
    private static func export(comment: String, names: String = "") -> String {
        """
        /ip dhcp-server lease
        add address=10.0.0.40 comment="\(comment)" mac-address=00:00:5E:00:53:01
        /ip dns static
        add address=10.0.0.70 name=server.example.com
        \(names)
        """
    }

    @Test(
        arguments: [
            ("add address=10.0.0.70 name=nas.example.com", [70]),
            ("add address=10.0.0.71 name=nas", [71]),
            ("add address=10.0.0.71 name=nas.lan", [71]),
            ("add address=fd00::71 name=nas.example.com", []),
            ("add cname=server.example.com name=nas.example.com type=CNAME", [70]),
            ("add cname=cloud.example.org name=nas.example.com type=CNAME", []),
        ] as [(String, [Int])])
    func aCommentGivesWayToTheRoutersName(line: String, hosts: [Int]) async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        for _ in 1...2 {
            let answer = try await control.importList(Self.export(comment: "NAS", names: line))
            #expect(await control.hosts(of: "nas.") == hosts)
            #expect(answer.warnings.first?.hasPrefix("line 2: \"NAS\" is not added to DNS") == true)
            #expect(!"\(answer.differingNames ?? [])".contains("10.0.0.40"))
            #expect(
                try await control.entries.export().contains("10.0.0.40,,00:00:5e:00:53:01,NAS,"))
        }
    }

    @Test(
        arguments: [
            ("10.0.0.9 other", [40]), ("10.0.0.40 nas", [40]), ("10.0.0.9 nas", [9]),
            ("fd00::9 nas.example.com", []), ("fd00::9 nas.example.com 00:00:5e:00:53:01", [40]),
            ("10.0.0.40 backup", []), ("10.0.0.40 sold 00:00:5e:00:53:02", [40]),
        ] as [(String, [Int])])
    func aCommentGivesWayToTheNameOfAnEntry(before: String, hosts: [Int]) async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        for text in [before, Self.export(comment: "NAS")] { _ = try await control.importList(text) }
        #expect(await control.hosts(of: "nas.") == hosts)
    }

    @Test(arguments: [
        "Name,Hostname,IP\nBig-TV,,10.0.0.8\nscreen,big-tv,10.0.0.9",
        "Name,IP\nBig TV,10.0.0.8\nbig-tv,10.0.0.9",
        """
        host big-tv { fixed-address 10.0.0.8; }
        host h2 { option host-name "big-tv"; fixed-address 10.0.0.9; }
        """,
    ])
    func aHostNameGoesBeforeItsSubstitutes(text: String) async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        let answer = try await control.importList(text)
        #expect(await control.hosts(of: "big-tv.") == [9] && answer.differingNames == nil)
    }

    @Test(arguments: [
        ("10.0.0.1,web1\n10.0.0.1,printer", true), ("10.0.0.1,printer\n10.0.0.1,web1", true),
        ("10.0.0.1,printer\n10.0.0.1,fax", true), ("10.0.0.1,printer\n10.0.0.1,printer", false),
        ("10.0.0.1,\"web1, printer\"", false),
    ])
    func rowsThatShareAGuestsAddressAreListed(rows: String, isListed: Bool) async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        let answer = try await control.importList("IP,Name\n" + rows)
        let warning = answer.warnings.first { $0.hasPrefix("rows with the same address") }
        #expect((warning?.contains("printer.example.com") == true) == isListed)
        #expect(await control.hosts(of: "printer.") == [1])
    }

    @Test(arguments: [
        ("10.0.0.8,tv,,hall,black", "10.0.0.8,tv.example.com,,hall; black,", false),
        ("10.0.0.8,tv,0:1:2,,black", "10.0.0.8,tv.example.com,,0:1:2; black,", false),
        ("10.0.0.9,nas,,,black", "10.0.0.9,nas.example.com,,mine,", true),
        ("10.0.0.9,nas,0:1:2,,black", "10.0.0.9,nas.example.com,,mine; 0:1:2,", true),
        ("10.0.0.1,,,,black", "status\n10.0.0.9,", true),
    ])
    func aDescriptionIsJoinedOrListed(row: String, entry: String, isListed: Bool) async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        _ = try await control.importList("10.0.0.9 nas # mine")
        for _ in 1...2 {
            let answer = try await control.importList("ip,name,mac,note,descr\n" + row)
            #expect(answer.warnings.joined().contains("black") == isListed)
            #expect(try await control.entries.export().replacing("\"", with: "").contains(entry))
        }
    }
}
