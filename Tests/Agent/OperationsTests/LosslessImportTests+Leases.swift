import TestSupport

/// The settings and lists that `address import` reads leases from.
enum LeaseFormat: Int, CaseIterable {
    case hosts, dnsmasq, piHole, openWrt, routerOS, kea, dhcpd, pfSense, opnSense, json, yaml
}

/// What a file says about a device. Any text may be empty.
private struct Lease {
    var name = "first"
    var otherName = ""
    var address = "10.0.0.99"
    var mac = "02:00:5e:ff:00:01"
    var otherMAC = ""
    var note = ""
    var otherNote = ""
    var isDisabled = false
}

extension WordWriter {
    mutating func leases(_ format: LeaseFormat) -> WordFile {
        let leases =
            [Lease()]
            + (0..<12).map { _ in
                Lease(
                    name: name(), otherName: random.oneIn(3) ? word() : "", address: address(),
                    mac: mac(), otherMAC: random.oneIn(4) ? mac() : "", note: note(),
                    otherNote: note(mayBeLong: false), isDisabled: random.oneIn(6))
            }
        return file(format.text(of: leases))
    }
}

extension LeaseFormat {
    fileprivate func text(of leases: [Lease]) -> String {
        let all = { (text: KeyPath<Lease, String>) in leases.map { $0[keyPath: text] }.joined() }
        switch self {
        case .hosts: return all(\.hostsLine)
        case .dnsmasq:
            return "domain-needed\n" + leases.map { "dhcp-host=\($0.dnsmasq)\n" }.joined()
        case .piHole:
            let hosts = leases.suffix(4).filter { !$0.address.isEmpty }.map {
                "\"\($0.hostsLine.dropLast())\""
            }
            let reserved = leases.dropLast(4).map { "\"\($0.dnsmasq)\"" }
            return """
                [dns]
                hosts = [\(hosts.joined(separator: ",\n"))]
                cnameRecords = []
                [dhcp]
                hosts = [\(reserved.joined(separator: ",\n"))]
                """
        case .openWrt: return all(\.openWrt)
        case .routerOS:
            return "/ip dhcp-server lease\n" + all(\.routerLease) + "/ip dns static\n"
                + all(\.routerName)
        case .kea:
            let items = leases.map(\.kea).joined(separator: ",\n")
            return "{\"Dhcp4\": {\"password\": \"secret\", \"reservations\": [\n\(items)]}}"
        case .dhcpd: return "key k { secret \"secret\"; }\n" + all(\.dhcpd)
        case .pfSense:
            return "<pfsense><dhcpd><lan><enable/>\n\(all(\.staticMap))</lan></dhcpd></pfsense>"
        case .opnSense:
            return "<opnsense><unboundplus><hosts>\n\(all(\.override))</hosts><aliases>\n"
                + "\(all(\.overrideAlias))</aliases></unboundplus></opnsense>"
        case .json: return "[" + leases.map(\.json).joined(separator: ",") + "]"
        case .yaml: return "hosts:\n" + leases.map { "  - \($0.json)\n" }.joined()
        }
    }
}

extension Lease {
    /// Joins the fields that are not empty. In a pattern, % stands for the text.
    private func fields(_ pairs: KeyValuePairs<String, String>, by mark: String = "") -> String {
        pairs.filter { !$1.isEmpty }.map { $0.replacing("%", with: $1) }.joined(separator: mark)
    }

    private func flag(_ text: String) -> String { isDisabled ? text : "" }

    /// Only a MAC address shows that a line without an address is about a host.
    var hostsLine: String {
        guard !address.isEmpty || !mac.isEmpty else { return "" }
        return fields(["%": address, " %": name, "\t%": otherName, "  %": mac, " # %": note]) + "\n"
    }

    var dnsmasq: String {
        let words = [mac, otherMAC, "set:iot", name, otherName, address, flag("ignore")]
        return words.filter { !$0.isEmpty }.joined(separator: ",") + fields([" # %": note])
    }

    var openWrt: String {
        "config host\n"
            + fields([
                " option name '%'\n": name, " option ip '%'\n": address, " list mac '%'\n": mac,
                " list mac %\n": otherMAC, " list tag '%'\n": note,
                " option comment '%'\n": otherNote, " option enable %\n": flag("0"),
            ])
    }

    var routerLease: String {
        "add server=lan"
            + fields([
                " address=%": address, " mac-address=%": mac, " comment=\"%\"": note,
                " disabled=%": flag("yes"),
            ]) + "\n"
    }

    var routerName: String {
        guard !name.isEmpty else { return "" }
        return "add name=\(name)" + fields([" address=%": address, " comment=\"%\"": otherNote])
            + "\n"
    }

    var kea: String {
        let pairs: KeyValuePairs = [
            #""hostname": "%""#: name, #""ip-address": "%""#: address, #""hw-address": "%""#: mac,
            #""option-data": [{"name": "host-name", "data": "%"}]"#: otherName,
            #""comment": "%""#: note, #""user-context": {"description": "%"}"#: otherNote,
        ]
        return "{\(fields(pairs, by: ", "))}"
    }

    var dhcpd: String {
        "host \(otherName.isEmpty ? "pc" : otherName) {"
            + fields([
                " option host-name \"%\";": name, " hardware ethernet %;": mac,
                " fixed-address %;": address,
            ]) + " }" + fields([" # %": note]) + "\n"
    }

    var staticMap: String {
        "<staticmap>"
            + fields([
                "<hostname>%</hostname>": name, "<ipaddr>%</ipaddr>": address, "<mac>%</mac>": mac,
                "<descr>%</descr>": note,
            ]) + "<ddnsdomainkey>secret</ddnsdomainkey></staticmap>\n"
    }

    var override: String {
        "<host uuid=\"\(name)\(mac.count)\">"
            + fields([
                "<hostname>%</hostname>": name, "<server>%</server>": address,
                "<description>%</description>": note,
            ]) + "</host>\n"
    }

    var overrideAlias: String {
        guard !otherName.isEmpty else { return "" }
        return "<alias><host>\(name)\(mac.count)</host><hostname>\(otherName)</hostname>"
            + fields(["<description>%</description>": otherNote, "<enabled>%</enabled>": flag("0")])
            + "</alias>\n"
    }

    /// Without a MAC address, only a name and an address together show that an object is a host.
    var json: String {
        guard !mac.isEmpty || !name.isEmpty && !address.isEmpty else { return "{}" }
        let pairs: KeyValuePairs = [
            #""name": "%""#: name, #""hostname": "%""#: otherName, #""ip": "%""#: address,
            #""mac": "%""#: mac, #""comment": "%""#: note, #""description": "%""#: otherNote,
            #""enabled": %"#: flag("false"),
        ]
        return "{\(fields(pairs, by: ", "))}"
    }
}
