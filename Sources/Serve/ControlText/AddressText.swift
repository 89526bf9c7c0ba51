package import Control
import Problems
import TerminalText

extension AddressAnswer {
    /// The claim, and below it what a new guest needs.
    package var text: String {
        let claimed = AddressClaim.table([claim], now: time)
        guard let guest else { return claimed + expiryText }
        var lines = ["qm set VMID --ipconfig0 \(guest.ipconfig)"]
        if guest.cutsOffHost != true { lines.append("pct set VMID --net0 \(guest.net)") }
        if !guest.nameServers.isEmpty {
            lines.append("name servers: \(guest.nameServers.joined(separator: " "))")
        }
        return claimed + section("For a new guest", lines) + expiryText
    }

    private var expiryText: String {
        guard TableLayout.current.isTerminal, claim.expiresAt != nil else { return "" }
        let start = "\nThe claim expires \(Wording.future(claim.expiresAt, now: time))"
        guard claim.followsGuest != true else {
            return start + ", unless a guest has the address by then.\n"
        }
        var options = [claim.isId == true ? "--id" : "--key", claim.key]
        if let user = claim.user, claim.isId != true { options += ["--user", user] }
        if claim.routingDomain != "global" { options += ["--routing-domain", claim.routingDomain] }
        let confirm: ShellCommand = "pipamctl address confirm \(claim.subnet) \(words: options)"
        return start + ". To keep the address, run:\n  \(confirm.description.printable)\n"
    }
}

extension AddressListAnswer: TabularAnswer {
    package static let headings = usualHeadings + HintColumns.headings
    static let usualHeadings = AddressClaim.headings + ["KIND", "HOLDER"]

    /// A line for each address in use; a claim's columns are empty for the others.
    package var text: String {
        var table = TextTable(
            Self.usualHeadings + HintColumns.added, minor: AddressClaim.minor + ["STATE", "KEY"],
            whole: ["ADDRESS", "HOLDER"])
        table.onRequest = ["FENCE", "SUBNET", "KEY"]
        let claimed = claimsByAddress
        for row in rows {
            let none = Wording.nothing
            let use = row.holder ?? row.others.first
            let claim =
                claimed[[row.routingDomain, row.address]]?.cells(now: time)
                ?? [row.address, none, row.routingDomain, none, none, none, none]
            let kind = use.map { Wording.words($0.kind) } ?? "claim"
            let hinted = row.hintedUse
            let holder =
                (use?.label ?? none) + HintColumns.remark(on: hinted)
                + (row.isConflict ? ", in conflict" : "")
            table.append(claim + [kind, holder] + HintColumns.cells(of: hinted))
        }
        return rows.isEmpty ? "No address is known to be in use.\n" : table.text
    }

    /// The addresses that are in conflict, a sentence each; empty if there are none.
    package var conflictText: String {
        let list = section(
            "Addresses in conflict", prose: rows.filter(\.isConflict).map(\.sentence))
        return list.isEmpty ? "" : list.dropFirst() + "What to do: pipamctl problem list\n"
    }

    /// The addresses in use; those of the claims if the answer has no others.
    var rows: [AddressRow] {
        addresses ?? claims.map { AddressRow(address: $0.address, routingDomain: $0.routingDomain) }
    }

    /// The claims, keyed by `[routing domain, address]`.
    var claimsByAddress: [[String]: AddressClaim] {
        Dictionary(claims.map { ([$0.routingDomain, $0.address], $0) }) { $1 }
    }
}

extension AddressReleaseAnswer {
    package var text: String {
        guard let address else {
            let hint = warning.map { ", but \($0)" } ?? ""
            return "\(key) holds no address of \(place)\(hint).".printable + "\n"
        }
        if let warning { return "The claim is released, but \(warning).".printable + "\n" }
        return "\(address) of \(place) is free.".printable + "\n"
    }

    /// The subnet, with its routing domain unless that is the global one.
    private var place: String {
        routingDomain == "global" ? subnet : "\(subnet) in \(routingDomain)"
    }
}

extension AddressClaim {
    fileprivate static let headings = [
        "ADDRESS", "SUBNET", "ROUTING DOMAIN", "KEY", "STATE", "FENCE", "EXPIRES",
    ]

    /// The columns that may be dropped on a narrow terminal.
    fileprivate static let minor = ["ROUTING DOMAIN", "FENCE", "SUBNET", "EXPIRES"]

    fileprivate static func table(_ claims: [AddressClaim], now: UInt64) -> String {
        var table = TextTable(headings, minor: minor, whole: ["ADDRESS", "KEY"])
        table.onRequest = ["FENCE"]
        for claim in claims { table.append(claim.cells(now: now)) }
        return table.text
    }

    /// The suffix of the KEY cell: the guest's name if it differs from the key, and the Proxmox
    /// user who made the claim.
    private var remark: String {
        let parts = [name == key ? nil : name, user].compactMap(\.self)
        return parts.isEmpty ? "" : " (\(parts.joined(separator: " of ")))"
    }

    fileprivate func cells(now: UInt64) -> [String] {
        [
            address, subnet, routingDomain, key + remark,
            Wording.words(state), "\(fence)",
            expiresAt == nil && followsGuest == true
                ? "with its guest" : Wording.future(expiresAt, now: now),
        ]
    }
}
