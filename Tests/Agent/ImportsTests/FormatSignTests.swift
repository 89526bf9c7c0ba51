import Control
import Inventory
import Testing

@testable import Imports

/// Which reader gets a file that has the signs of several formats, or of none.
@Suite struct FormatSignTests {
    private func read(_ text: String) throws -> [String] {
        try HostList(addressesIn: Array(text.utf8)).hosts.map {
            ($0.addresses.map(\.description) + $0.names).joined(separator: " ")
        }
    }

    @Test(
        arguments: [
            "IP,Name,Notes\n10.0.0.2,nas,\"SIGN\"\n10.0.0.3,tv,",
            "Name;IP;Notes\nnas;10.0.0.2;\"see\nSIGN\"\ntv;10.0.0.3;",
            "Our plan\n\nIP\tName\tNotes\n10.0.0.2\tnas\tSIGN\n10.0.0.3\ttv\t",
            "IP        Name  Notes\n10.0.0.2  nas   SIGN\n10.0.0.3  tv",
            "<!-- plan -->\nSee SIGN\n\n|IP|Name|\n|-|-|\n|10.0.0.2|nas|\n|10.0.0.3|tv|",
            "<!-- SIGN -->\n\n|IP|Name|\n|-|-|\n|10.0.0.2|nas|\n|10.0.0.3|tv|",
            "[Home](..) \"Dhcp4\" SIGN\n\n|IP|Name|\n|-|-|\n|10.0.0.2|nas|\n|10.0.0.3|tv|",
            "10.0.0.2 nas # SIGN\n10.0.0.3 tv",
        ],
        [
            "host x { hardware ethernet 0:0:5e:0:53:1; fixed-address 10.0.0.9; }", "<opnsense>",
            "subnet 10.0.0.0 netmask 255.0.0.0 {", "address=/x.lan/10.0.0.9", "/ip dns static",
            "local-data: x.lan A 10.0.0.9", "{{ name }}",
        ])
    func aListMayQuoteSettings(list: String, sign: String) throws {
        #expect(try read(list.replacing("SIGN", with: sign)) == ["10.0.0.2 nas", "10.0.0.3 tv"])
    }

    @Test(
        arguments: [
            (
                "10.0.0.2,nas,host x { fixed-address 10.0.0.9; }\n10.0.0.3,tv,",
                ["10.0.0.2 nas", "10.0.0.3 tv"]
            ),
            ("# name, ip\nhost nas {\n\tfixed-address\t10.0.0.2;\n}", ["10.0.0.2 nas"]),
            (
                "# mac,name,ip\ndomain-needed\ndhcp-host=00:00:5e:00:53:01,nas,10.0.0.2",
                ["10.0.0.2 nas"]
            ),
            ("# ADDRESS MAC-ADDRESS SERVER\n10.0.0.2 00:00:5e:00:53:01 nas", ["10.0.0.2 nas"]),
            (
                "IP,Name,Note,Local DNS Record?\n10.0.0.2,nas,,yes\n10.0.0.3,,hall,no",
                ["10.0.0.2 nas", "10.0.0.3"]
            ),
            (
                """
                [{"hostname": "old", "ip-address": "10.0.0.9", "hw-address": "", "enabled": false},
                 {"hostname": "nas", "ip-address": "10.0.0.2"}, {"name": "tv", "ip": "10.0.0.3"}]
                """, ["10.0.0.2 nas", "10.0.0.3 tv"]
            ),
            ("[house]\ngateway 10.0.0.1\nnas 10.0.0.2", ["10.0.0.1 gateway", "10.0.0.2 nas"]),
            ("#\tName\tIP\n#\trouter\t10.0.0.1\nhost-record=nas,10.0.0.2", ["10.0.0.2 nas"]),
            (
                "# tv, 10.0.0.3\nrange\t10.0.0.8\t10.0.0.9;\nhost nas { fixed-address 10.0.0.2; }",
                ["10.0.0.2 nas"]
            ),
            ("dhcp-authoritative\ndhcp-host=nas,10.0.0.2", ["10.0.0.2 nas"]),
            ("IP,Name,DNS name\n10.0.0.2,nas,yes", ["10.0.0.2 nas"]),
            (
                """
                {"name": "router", "ip": "10.0.0.1",
                 "reservations": [{"hostname": "nas", "hw-address": "", "ip-address": "10.0.0.2"}]}
                """, ["10.0.0.2 nas"]
            ),
            ("IP camera,10.0.0.2\nip-3,10.0.0.3", ["10.0.0.2 IP camera", "10.0.0.3 ip-3"]),
            ("lan {\n  bind9 10.0.0.2\n}", ["10.0.0.2 bind9"]),
            (
                "dhcp-range=10.0.0.8,10.0.0.9\nnas 10.0.0.2\ntv 10.0.0.3",
                ["10.0.0.2 nas", "10.0.0.3 tv"]
            ),
            ("hosts {\n  10.0.0.2 nas\n}", ["10.0.0.2 nas"]),
        ] as [(String, [String])])
    func aFileIsReadAsItIsMeant(text: String, wanted: [String]) throws {
        #expect(try read(text) == wanted)
    }

    @Test(arguments: [
        "service {\n start 10.0.0.100 {\n stop 10.0.0.199\n }\n tv {\n ip-address 10.0.0.3\n }\n}",
        "auto eth0\niface eth0 inet static\n address 10.0.0.2/24\n gateway 10.0.0.1",
        "start 10.0.0.100\nend 10.0.0.199\nstatic_lease 00:00:5e:00:53:01 10.0.0.2",
        "ip dhcp pool tv\n host 10.0.0.3\n default-router 10.0.0.1",
    ])
    func settingsWithoutAReaderAreRefused(text: String) {
        let error = #expect(throws: ControlError.self) { try read(text) }
        #expect(error?.problem.hasSuffix("a program that pipam does not read") == true)
    }

    @Test(
        arguments: [
            "I note each name, IP, and the room.", "IP, name and room are below",
            "Kept are name; address; room", "Keep the name | IP | room in step",
            "Note the  IP  first",
        ],
        [
            "# Plan\n\nSENTENCE\n\n```\nHOSTS\n```\n\n```sh\nssh pi \"\nping 10.0.0.9\n\"\n```",
            "```text\nHOSTS\n```\n\nSENTENCE\n\n\"Ask me first",
            "SENTENCE\n10.0.0.9 is the old router.\nSee 10.0.0.8 for more\n~~~\nHOSTS\n~~~",
            "SENTENCE\n\n```\nHOSTS\n```\n```\nping 10.0.0.9\n```\n```\nnameserver 10.0.0.8\n```",
            "SENTENCE\n\nHOSTS\n\n\"Ask me first",
        ])
    func aSentenceIsNoHeader(sentence: String, notes: String) throws {
        let text = notes.replacing("SENTENCE", with: sentence)
            .replacing("HOSTS", with: "10.0.0.2 nas # hall, left, top\n10.0.0.3 tv films")
        #expect(try read(text) == ["10.0.0.2 nas", "10.0.0.3 tv films"])
        guard notes.contains("```") else { return }
        let zone = try ZoneFileContent(Array(text.utf8), apex: DomainName("a.test"), ttlSeconds: 1)
        #expect(zone.sets.count == 3 && !zone.isBroken)
    }

    @Test(arguments: [
        "For each one I note the name, IP, and room.\n10.0.0.2,nas\n10.0.0.3,tv",
        "IP;Name\n10.0.0.2;nas\n\nFor each one I note the name, IP, and room.\n10.0.0.3;tv",
        "IP,Name\n10.0.0.2,nas\n\nFor each one I note the name, IP, and room.\n10.0.0.3,tv",
        "Name,IP,Note\nmoved from 10.0.0.9\nnas,10.0.0.2\ntv,10.0.0.3",
        "Plan\n```csv\nIP,Name\n10.0.0.2,nas\n10.0.0.3,tv\n```\n```sh\n\"\n```",
        "IP,Name,Note\n10.0.0.2,nas,\"run\n```\nls\n```\n\"\n10.0.0.3,tv",
        "Plan\n```\nnas 10.0.0.2\n```\n- tv: 10.0.0.3\n- Reboot 10.0.0.9 afterwards",
        "Name,What the box is good for,IP\nLAN 10.0.0.0/24\nnas,,10.0.0.2\ntv,,10.0.0.3",
        """
        We keep the name, IP, and room.
        The router is 10.0.0.1, the switch 10.0.0.9, both in the cellar.

            10.0.0.2 nas
            10.0.0.3 tv

        Note: 10.0.0.8 is gone
        """,
    ])
    func aTableMayStandAmidProse(text: String) throws {
        #expect(try read(text) == ["10.0.0.2 nas", "10.0.0.3 tv"])
    }

    @Test(arguments: [
        "1. 10.0.0.2 nas\n2. tv: 10.0.0.3", "- **nas**: 10.0.0.2, cellar\n- tv - 10.0.0.3 hall",
        "- nas 10.0.0.2 00:00:5e:00:53:01\n\n    tv    10.0.0.3    hall",
        "```\nServers\n-------\nnas 10.0.0.2\ntv 10.0.0.3\n```\nSee 10.0.0.9",
        "```\nnas 10.0.0.2\ntv 10.0.0.3\nping 10.0.0.9\n```\n- Note: 10.0.0.8 is gone",
    ])
    func aListMayStandBesideACodeBlock(list: String) throws {
        #expect(try read("# Plan\n\(list)\n```sh\nls\n```") == ["10.0.0.2 nas", "10.0.0.3 tv"])
    }

    @Test(arguments: ["10.0.0.2 nas", "```\n10.0.0.2 nas\n```", "|IP|Name|\n|-|-|\n|10.0.0.2|nas|"])
    func aMistypedAddressIsListedUnlikeAVersion(list: String) throws {
        let text = "# Proxmox 8.2.4. Since 10.03.2025, 10:30:00\n- tv: 10.0.0.300\n\n\(list)"
        #expect(
            try HostList(addressesIn: Array(text.utf8)).report.warnings == [
                "line 2: \"- tv: 10.0.0.300\" is left out, since it has no valid IP address"
            ])
    }

    @Test(arguments: ["ip-10-20-30-40", "pc-01-02-03-04", "ad-01-02-03-04", "vm-10-20-30-40-50"])
    func aNameWithDashesIsNoMACAddress(name: String) throws {
        #expect(try read("dhcp-host=aa-00-5e-00-53-01,\(name),10.0.0.2") == ["10.0.0.2 \(name)"])
    }

    @Test(arguments: [
        #"[{"name": "nas", "ip": "10.0.0.2", "mac": "n/a", "note": "-", "comment": "big"}]"#,
        "name,type,value,notes,comment\nnas,A,10.0.0.2,-,big",
    ])
    func aFillerIsNoNote(text: String) throws {
        let hosts = try HostList(addressesIn: Array(text.utf8)).hosts
        #expect(hosts.map { $0.mac + $0.note + $0.spareNote } == ["big"])
    }

    @Test(arguments: [
        "Name,IP\n\"nas,10.0.0.2", "IP,Name,Note\n10.0.0.2,nas,\"big\n10.0.0.3,tv,",
        "IP;Name\n10.0.0.2;\"nas\nand more\nand more", "IP,Name\n\"nas\n10.0.0.3,tv",
    ])
    func anOpenQuoteInCSVIsRefused(text: String) {
        let error = #expect(throws: ControlError.self) { try read(text) }
        #expect(error?.problem == "line 2: a quote is not closed")
    }

    @Test(arguments: [
        ("{\"a\": " + String(repeating: "[", count: 40), "nested more than 32 deep"),
        ("{\"Dhcp4\": " + String(repeating: "[", count: 40), "nested more than 32 deep"),
        ("a: &x 10.0.0.2\nb:\n" + String(repeating: "- *x\n", count: 17), "more than 16 aliases"),
        ("<pfsense>" + String(repeating: "<a>", count: 70), "nested more than 64 deep"),
    ])
    func aRefusalNamesTheLimit(text: String, limit: String) throws {
        let error = try #require(throws: ControlError.self) { try read(text) }
        #expect(error.problem.contains(limit) && !error.problem.contains("mistake"))
    }

    @Test(arguments: [("", "lan", 1), ("lan", "", 1), ("lan", "lan", 1), ("lan", "dmz", 2)])
    func aServerThatIsOffGivesWay(off: String, live: String, count: Int) throws {
        let text = """
            <opnsense><dnsmasq><hosts><host>nas</host><domain>\(off)</domain><ip>10.0.0.9</ip>
            </hosts></dnsmasq><unbound><enable/><hosts><host>nas</host><domain>\(live)</domain>
            <ip>10.0.0.2</ip></hosts></unbound></opnsense>
            """
        let addresses = try read(text).map { $0.prefix(8) }
        #expect(addresses == Array(["10.0.0.2", "10.0.0.9"].prefix(count)))
    }
}
