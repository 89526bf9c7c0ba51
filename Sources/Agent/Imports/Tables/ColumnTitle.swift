import Control

/// The title of a column, and what such titles are known to mean.
struct ColumnTitle {
    /// Its letters in lower case: "ipvaddress" for "IPv4 address".
    let letters: String
    let isQuestion: Bool
    private let words: [String]

    init(_ text: String) {
        words = text.lowercased().split { !$0.isLetter }.map(String.init)
        letters = words.joined()
        isQuestion = text.hasSuffix("?")
    }

    /// Whether the cells name a column of addresses, or those of the names and data of records.
    static func isHeader(_ cells: [String]) -> Bool {
        if cells.first?.lowercased().hasPrefix(infobloxHeader) == true { return true }
        let titles = cells.filter { !$0.isEmpty }.map(ColumnTitle.init)
        let name = titles.firstIndex { recordNames.contains($0.letters) }
        let hasData = titles.indices.contains { $0 != name && data.contains(titles[$0].letters) }
        let hasNames = titles.contains { !$0.endsWithIP && $0.mentions(nameHints) }
        let hasAddresses = titles.contains { $0.isAddress || $0.endsWithIP && hasNames }
        return titles.count > 1 && (hasAddresses || name != nil && hasData)
            && !cells.contains { AddressCell.isHost($0) || AddressCell.isNetwork($0) }
    }

    /// Whether the text is rather a part of a sentence than a title.
    static func isSentence(_ text: String) -> Bool {
        let words = text.split(separator: " ")
        guard words.count > 1 else { return false }
        return words.count > 4 || ["and", "or", "und"].contains(words[0])
            || text.last.map(".:!".contains) == true
    }

    var isAddress: Bool { Self.addresses.contains(letters) }

    var isKnown: Bool {
        isAddress || plainRole != nil || (Self.recordNames + Self.types).contains(letters)
    }

    /// Whether the title is one word followed by "IP" or "IP address", as in "LAN IP".
    private var endsWithIP: Bool {
        [["ip"], ["ip", "address"]].contains(Array(words.dropFirst()))
    }

    /// The role that this title implies regardless of the other columns; `nil` if there is none.
    var plainRole: ColumnRole? { Self.plain.first { $0.titles.contains(letters) }?.role }

    /// Whether a word of the title is one of `hints`. Long hints also count within a word.
    func mentions(_ hints: [String]) -> Bool {
        hints.contains { hint in
            hint.count > 3
                ? letters.contains(hint) : words.contains { [hint, hint + "s"].contains($0) }
        }
    }
}

// MARK: - Known titles, the most specific first

extension ColumnTitle {
    /// The prefix of a header row in Infoblox's CSV, which has one table for each record type.
    static let infobloxHeader = "header-"

    static let addresses = list(
        """
        ip ipaddress ipadresse ipaddr ipv ipvaddress ipvadresse address adresse addresses
        ipaddresses ipvaddresses staticip adresseip ips
        """)
    /// Titles of columns with DNS names. Every column with such a title is read.
    static let dnsNames = list("dnsname hostname fqdn dnsnames hostnames")
    /// Titles of name columns. If no title of `dnsNames` is present, the first match gives the
    /// names; the others become notes.
    static let names = list(
        "name host computername rechnername rechner servername server devicename gerätename nom")
    static let devices = list("device gerät clientname machinename vmname containername nodename")
    static let recordNames = list(
        """
        dnsname name hostname host fqdn subdomain recordname record domain computername rechnername
        rechner servername server gerät
        """)
    static let types = list("recordtype type rrtype typ")
    static let data = list(
        """
        dname value data content recorddata recordvalue rdata target pointsto answer destination ip
        ipaddress ipadresse address record wert daten inhalt ziel addresses adresse canonicalname mx
        text
        """)
    static let numbers: [(role: ColumnRole, titles: [String])] = [
        (.priority, list("priority prio preference mxlevel mxpref mxpriority priorität")),
        (.weight, ["weight"]), (.port, ["port"]),
    ]
    /// The titles that imply a role regardless of the other columns.
    static let plain: [(role: ColumnRole, titles: [String])] = [
        (.alias, list("alias aliases aliase cname cnames")), (.mac, macs), (.note, notes),
        (.status, list("status state ipstate tag")), (.routingDomain, ["routingdomain"]),
        (.domain, list("domain domainname zone zonename")), (.ttl, list("ttl timetolive")),
        (.enabled, list("enabled configurefordns")), (.disabled, ["disabled"]),
    ]
    /// Titles of OPNsense and UniFi, for `TableColumns.fallbacks`.
    static let fallbacks: [(role: ColumnRole, title: String)] = [
        (.note, "descr"), (.name, "localdnsrecord"),
    ]
    private static let macs = list(
        """
        mac macaddress macadresse macaddr hwaddress hardwareaddress hwaddr physicaladdress
        adressemac
        """)
    private static let notes = list(
        """
        description beschreibung bezeichnung note notes notiz notizen comment comments kommentar
        remark remarks bemerkung bemerkungen purpose usage zweck info location standort room raum
        owner
        """)

    // MARK: Words in unknown titles

    static let nameHints = list(
        "name host device gerät machine service dienst container vm lxc server node system app")
    /// Words in titles of columns that may hold credentials, which are never guessed to be names.
    static let secretHints = list(
        """
        pass pw pwd kennwort wachtwoord contraseña senha secret token key apikey psk pin cred
        community user login benutzer account serial licen zugang auth code root admin
        """)
    /// Words in titles of columns that hold a host's properties rather than its name.
    static let propertyHints = list(
        """
        vlan vrf os operating type typ ports port gateway interface version cpu ram memory disk
        vendor manufacturer tenant ssid id setting parameter property variable
        """)
    static let addressHints = list("ip ipv addr adres target answer pointsto")
    /// Words in titles of columns whose addresses are not those of the row's host.
    static let foreignHints = list(
        """
        gateway gw router dns pool broadcast start first last end hop source destination value
        wert valeur valor default example
        """)
    /// Words in titles of columns that hold networks, unless the title is like "IP / Range".
    static let networkHints = list("mask cidr prefix subnet network range")

    private static func list(_ text: String) -> [String] {
        text.split(whereSeparator: \.isWhitespace).map(String.init)
    }
}
