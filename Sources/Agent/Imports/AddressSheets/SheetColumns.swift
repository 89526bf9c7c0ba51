/// The positions of an address sheet's columns, recognised by the titles in its header.
struct SheetColumns {
    let mark: Character
    let addresses: [Int]
    /// The columns of names. A row's first non-empty one is its name; the others are notes.
    let names: [Int]
    let macs: [Int]
    let notes: [Int]
    let states: [Int]
    let routingDomains: [Int]

    /// Titles of address columns, reduced to their letters, the most specific first.
    private static let addressTitles = [
        "ip", "ipaddress", "ipadresse", "ipaddr", "ipv", "ipvaddress", "ipvadresse", "address",
        "adresse",
        "addresses", "ipaddresses", "staticip", "adresseip",
    ]
    private static let nameTitles = [
        "dnsname", "hostname", "fqdn", "name", "host", "computername", "rechnername", "rechner",
        "servername",
        "server", "devicename", "gerätename", "nom",
    ]
    /// A column with one of these has names if no other one has.
    private static let deviceTitles = ["device", "gerät"]
    private static let macTitles = [
        "mac", "macaddress", "macadresse", "macaddr", "hwaddress", "hardwareaddress", "hwaddr",
        "physicaladdress",
        "adressemac",
    ]
    private static let noteTitles = [
        "description", "beschreibung", "bezeichnung", "note", "notes", "notiz", "notizen",
        "comment", "comments",
        "kommentar", "remark", "remarks", "bemerkung", "bemerkungen", "purpose", "usage", "zweck",
        "info",
        "location", "standort", "room", "raum", "owner", "alias", "aliases",
    ]
    private static let stateTitles = ["status", "state", "ipstate", "tag"]
    private static let blanks: Set = ["", "-", "--", "–", "—", "/", "n/a", "null"]
    private static let freeWords: Set = ["?", "none", "free", "frei", "unused", "available"]
    private static let usedStates: Set = [
        "used", "active", "reserved", "offline", "online", "deprecated", "static", "in use",
        "belegt", "reserviert",
    ]

    /// Parses a header line; `nil` if it names no column of addresses.
    init?(head: String) {
        guard let (mark, titles) = TableRow.head(head) else { return nil }
        let places = { (words: [String]) in
            words.flatMap { word in titles.indices.filter { titles[$0] == word } }
        }
        self.mark = mark
        addresses = places(Self.addressTitles)
        guard !addresses.isEmpty else { return nil }
        let (named, devices) = (places(Self.nameTitles), places(Self.deviceTitles))
        names = named.isEmpty ? devices : named
        notes = places(Self.noteTitles) + (named.isEmpty ? [] : devices)
        macs = places(Self.macTitles)
        states = places(Self.stateTitles)
        routingDomains = places(["routingdomain"])
    }

    /// The cell says nothing, or that the address is free.
    ///
    /// - `isUsed`: the row's status says otherwise.
    static func isBlank(_ cell: String, isUsed: Bool = false) -> Bool {
        blanks.contains(cell.lowercased()) || !isUsed && freeWords.contains(cell.lowercased())
    }

    /// A cell of states says that the address is in use.
    static func isUsed(_ cell: String) -> Bool { usedStates.contains(cell.lowercased()) }
}
