package import ClusterState
package import Control
import Inventory
import TerminalText
import Zones

extension HostList {
    /// Reads a file for `address import`. Throws if it has no addresses, or one that is mistyped.
    ///
    /// - Parameter columns: the user's roles for columns, such as "Service=name,3=unused".
    package init(addressesIn octets: [UInt8], columns: String? = nil) throws(ControlError) {
        try OtherFileFormat.requireTextOrArchive(octets)
        let format = OtherFileFormat(of: PlainText.unmarked(octets))
        if columns == nil, let leases = try HostList(leasesIn: octets, format) {
            self = leases
            return
        }
        if let format, columns == nil, let settings = try Self.settings(in: octets, format) {
            self.init()
            records = settings.records + settings.furtherRecords
            report = settings.omissions
            pools = settings.pools
            if records.isEmpty, !settings.hasHostLists { try requirePools() }
            if records.isEmpty { return }
        } else {
            try self.init(octets, columns: columns)
            try checkIsList(octets, format)
            if columns == nil, !hasHeader, !isDocument {
                try UnknownSettings.refuse(RecordList.lines(of: octets), readAs: hosts)
            }
        }
        if let (line, problem, remedy) = mistakes.first {
            throw .invalid("\(report.place(of: line)): \(problem)", remedy: remedy)
        }
        // The user can give a role only to columns that an answer shows.
        guard hasHeader || !hosts.isEmpty || !records.isEmpty || !report.tables.isEmpty else {
            throw .invalid(
                "the file has no column of addresses",
                remedy: "give its columns titles such as address, name, mac and note")
        }
        adoptRecords()
        reportUnread()
        try checkSize()
    }

    /// Lists what the hosts' entries do not get as it is written. A text that many rows have, such
    /// as a status, is listed once.
    mutating func reportUnread() {
        for host in hosts {
            for text in host.phrases.map(ListReport.quoted) {
                report.keepInNote(text, line: host.line, since: "it is not a host name")
            }
            guard host.isDisabled else { continue }
            report.add(
                "the row is marked as disabled, which only zone import follows", line: host.line,
                kind: .disabled)
        }
        var seen = Set<String>()
        for item in unread where seen.insert(item.text).inserted {
            let column = item.role.map { " (column role: \($0.rawValue))" } ?? ""
            report.leaveOut(
                text: item.text, line: item.line, since: "an entry has no place for it\(column)")
        }
    }

    /// The hosts in the settings of another program; `nil` if the file may be a plain list.
    private static func settings(in octets: [UInt8], _ format: OtherFileFormat) throws(ControlError)
        -> ProgramSettings?
    {
        let read: ProgramSettings?
        do {
            read = try ProgramSettings(octets, format)
        } catch {
            if case .tooLarge = error { throw error }
            // As a plain list, AdGuard Home's rewrites would name each host "answer".
            guard RecordList.lines(of: octets).contains(where: { $0.contains(" answer: ") }) else {
                return nil
            }
            throw .invalid(error.problem, remedy: "correct it; a name with * needs quotes")
        }
        guard let read else { return nil }
        let hasHosts = read.hasHostLists || !read.records.isEmpty || !read.furtherRecords.isEmpty
        return hasHosts || read.isRecognised ? read : nil
    }

    /// Throws if settings without hosts have no pool either.
    mutating func requirePools() throws(ControlError) {
        let refusal = Self.noHosts(remark: report.warnings.first, pools.filter(\.isInUse))
        guard !pools.isEmpty else { throw refusal }
        lackOfHosts = refusal
    }

    /// The refusal of settings without hosts, with the first remark about them, and their pools.
    private static func noHosts(remark: String?, _ pools: [DHCPPool] = []) -> ControlError {
        let advice = pools.prefix(Network.rangeLimit).map {
            "; to record the DHCP pool \($0), give all pools of its network: "
                + "pipamctl network set NETWORK --dhcp \($0.argument(among: pools))"
        }
        return .invalid(
            "these settings have no static lease or name that pipam reads"
                + (remark.map { "; \($0)" } ?? ""),
            remedy: UnknownSettings.remedy + advice.joined())
    }

    /// Refuses what is not meant as a list, although some of it may read as one.
    private func checkIsList(_ octets: [UInt8], _ format: OtherFileFormat?) throws(ControlError) {
        if let format, [.json, .dhcpServer, .firewall, .webPage].contains(format),
            !hasHeader || hosts.isEmpty
        {
            if format == .dhcpServer { throw Self.noHosts(remark: nil) }
            throw .invalid(
                "the file is \(format.rawValue), and no list of addresses",
                remedy: OtherFileFormat.sheetRemedy)
        }
        if report.tables.isEmpty,
            format == .routerList && hosts.isEmpty || RouterExport.isLeaseTable(octets)
        {
            throw .invalid(
                "the file is \(OtherFileFormat.routerList.rawValue), where names may be cut off",
                remedy: "run /export on the router, and import its output")
        }
    }

    /// Makes hosts of A and AAAA records, and further names of the CNAMEs that lead to them.
    private mutating func adoptRecords() {
        guard !records.isEmpty else { return }
        unread += records.flatMap { record in
            record.unread.map { UnreadText(line: record.line, text: $0) }
        }
        var others: [ListedRecord] = []
        for record in records {
            if let address = IPAddress(record.data),
                ["", "A", "AAAA"].contains(record.type.uppercased())
            {
                hosts.append(ListedHost(record, at: [address]))
            } else {
                others.append(record)
            }
        }
        var named: [DomainName: [IPAddress]] = [:]
        for host in hosts {
            for name in host.names.compactMap({ DomainName($0) }) {
                named[name, default: []] += host.addresses
            }
        }
        for record in others {
            let addresses = DomainName(record.data).flatMap { named[$0] }
            // An entry brings its own PTR record.
            if record.type.uppercased() == "PTR",
                let address = record.domainName.flatMap({ IPAddress(reverseName: $0) }),
                addresses?.contains(address) == true
            {
                unread += record.descriptions.map { UnreadText(line: record.line, text: $0) }
                continue
            }
            let isAlias = ["", "CNAME"].contains(record.type.uppercased())
            guard isAlias, let name = record.domainName, let addresses else {
                if isAlias { looseAliases.append((record.name, record.data)) }
                report.leaveOut(
                    text: "\(record.name) \(record.type)", line: record.line,
                    since:
                        "it leads to no address in the file; "
                        + "pipamctl zone import --merge --zone ZONE reads it",
                    with: [record.data] + record.descriptions)
                continue
            }
            named[name] = addresses
            hosts.append(ListedHost(record, at: addresses))
            hosts[hosts.count - 1].isCNAME = true
        }
    }

    /// Exports entries as CSV that imports again without change. The columns of routing domains,
    /// aliases and links are there only if an entry needs them.
    package static func text(of entries: [ManualEntry]) -> String {
        let areNeeded: [Bool] = [
            entries.contains { $0.address.routingDomain != .global },
            entries.contains { !$0.aliases.isEmpty }, entries.contains { $0.link != nil },
        ]
        let line = { (cells: [String], further: [String]) in
            CSVText.line(cells + zip(further, areNeeded).filter(\.1).map(\.0))
        }
        let text = { (name: DomainName) in String("\(name)".dropLast()) }
        let titles = ["address", "name", "mac", "note", "status"]
        return line(titles, ["routing_domain", "aliases", "link"])
            + entries.sorted { $0.address < $1.address }.map { entry in
                let cells: [String] = [
                    "\(entry.address.address)", entry.name.map(text) ?? "",
                    entry.mac?.description ?? "",
                    CellText.isGuarded(entry.note) ? "'" + entry.note : entry.note, "used",
                ]
                let aliases = entry.aliases.map(text).joined(separator: " ")
                return line(cells, [entry.address.routingDomain.name, aliases, entry.link ?? ""])
            }.joined()
    }
}

extension ListedHost {
    fileprivate init(_ record: ListedRecord, at addresses: [IPAddress]) {
        self.init(
            line: record.line, addresses: addresses,
            names: [CellText.oneLine(record.name)].filter { !$0.isEmpty },
            mac: CellText.oneLine(record.mac), note: record.note, spareNote: record.spareNote)
        if record.isGuessed { guessedNames = names }
    }
}

extension ListedRecord {
    /// What it says about its device.
    fileprivate var descriptions: [String] { [mac, note, spareNote].filter { !$0.isEmpty } }
}
