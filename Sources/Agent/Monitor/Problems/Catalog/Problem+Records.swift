import Inventory
import Problems
import Records

/// The problems of entries, and of the operator's own records.
extension Problem {
    /// The notice that `name` and `others` more names point into a network that its devices have
    /// left.
    static func networkMoved(
        _ name: DomainName, others: Int, at old: ScopedAddress, to network: String
    ) -> Problem {
        let verb = others > 0 ? "and \(others) more lead" : "leads"
        var remedies: [Remedy] = ["run `pipamctl record set \(name) A NEW-ADDRESS`"]
        if others > 0 { remedies.append("`pipamctl search \(old.address)` lists the others") }
        return Problem(
            .entryMoved, .agent,
            """
            \(domain: name) \(verb) to \(old), but that network's devices seem to have moved to \
            \(network)
            """,
            remedies: remedies)
    }

    /// The notice that an entry's device was seen at another address than its name resolves to.
    ///
    /// - Parameter successor: who uses the old address now.
    /// - Parameter obstacle: why the entry cannot have the new address, such as "is claimed".
    static func deviceMoved(
        _ name: DomainName, mac: MACAddress, from old: ScopedAddress, to new: IPAddress,
        successor: String?, obstacle: String?
    ) -> Problem {
        let move: ShellCommand = "\(edit(old)) --address \(new)"
        let action = Action.moveEntry(
            from: "\(old.address)", to: "\(new)", routingDomain: old.routingDomain.name)
        let remedies: [Remedy] =
            if let obstacle {
                [Remedy("\(new) \(obstacle)", "free that address, then run \(move)")]
            } else {
                [
                    Remedy("if it has moved, run \(move)", action: action),
                    "a reservation at the DHCP server keeps it there",
                ]
            }
        let use = successor.map { ", which \($0) uses" } ?? ""
        return Problem(
            .entryMoved, .agent,
            "\(domain: name) leads to \(old)\(use), but its device \(mac) was seen at \(new)",
            remedies: remedies)
    }

    /// The notice that an entry's name resolves to an address other than the entry's.
    static func entrySplit(_ name: DomainName, at old: ScopedAddress, leadsTo new: IPAddress)
        -> Problem
    {
        Problem(
            .entrySplit, .agent, "\(domain: name) leads to \(new), but its entry is at \(old)",
            remedies: [
                "run `\(edit(old)) --name \(name) --address \(new)`",
                "to keep them apart, run `\(edit(old)) --name none`",
            ])
    }

    /// The notice that the name in a PTR record does not resolve back to its address.
    static func pointerSplit(_ owner: DomainName, at address: IPAddress, to name: DomainName)
        -> Problem
    {
        Problem(
            .entrySplit, .agent,
            "your PTR record for \(address) is \(domain: name), but that name does not lead there",
            remedies: [
                "give the name that address, or run `pipamctl record remove \(owner) PTR \(name)`"
            ])
    }

    /// The notice that a record of the operator's is in no zone, and so is not served.
    ///
    /// - Parameter entry: the entry that the record belongs to, and a name that it could have
    ///   instead.
    static func recordOutsideZones(
        _ name: DomainName, types: String, entry: (address: ScopedAddress, label: String)?
    ) -> Problem {
        let keep: Phrase =
            entry.map { "rename its entry with `\(edit($0.address)) --name \($0.label)`" }
            ?? "add its zone again"
        return Problem(
            .recordOutsideZones, .agent,
            """
            your record \(domain: name) \(types) is in none of the zones, so DNS does not answer \
            with it
            """,
            remedies: ["\(keep), or run `pipamctl record remove \(name)`"])
    }

    /// The notice that the target of one of the operator's records has no address.
    ///
    /// - Parameter data: the record's data, as in a zone file.
    static func recordTargetMissing(
        _ key: RecordSetKey, data: String, target: DomainName, in zone: DomainName
    ) -> Problem {
        let fields = data.split(separator: " ").map(String.init)
        let record = ["\(key.owner)", "\(key.type)"]
        // Setting the one CNAME of a name loses nothing, but setting an MX would replace all.
        let verb = key.type == .cname ? "set" : "add"
        let change: ShellCommand =
            "pipamctl record \(verb) \(words: record + fields.dropLast()) NEW-TARGET"
        return Problem(
            .recordTargetMissing, .zone("\(zone)"),
            """
            your record \(domain: key.owner) \(key.type) leads to \(domain: target), which has no \
            address
            """,
            remedies: [
                Remedy(
                    "to give it another target, run \(change)",
                    "to remove this record, run `pipamctl record remove \(words: record + fields)`")
            ])
    }

    /// The notice that a stored record has data that BIND refuses.
    ///
    /// - Parameter data: the record's data, as in a zone file.
    /// - Parameter options: what `record remove` needs besides to find it, such as its update key.
    static func recordMalformed(
        _ key: RecordSetKey, data: String, fault: RecordFault, in zone: DomainName,
        options: [String] = []
    ) -> Problem {
        let record = ["\(key.owner)", "\(key.type)", data] + options
        return Problem(
            .recordMalformed, .zone("\(zone)"),
            """
            BIND drops every transfer of \(domain: zone), since a record \(domain: key.owner) \
            \(key.type) is malformed: \(fault.reason)
            """,
            remedies: [
                Remedy(
                    "run `pipamctl record remove \(words: record)`",
                    "if it is needed, add it again with correct data")
            ])
    }

    /// The notice that a record of the operator's hides an address written by a dynamic update.
    ///
    /// - Parameter ownTypes: the types of the operator's records that hide what the update key
    ///   wrote.
    static func updateCovered(
        _ key: RecordSetKey, in zone: DomainName, updateKey: String,
        data: (written: String, answered: String), ownTypes: [RecordType], isImportedLease: Bool
    ) -> Problem {
        let remove: ShellCommand = "pipamctl record remove \(key.owner)"
        let removals: [ShellCommand] = ownTypes.map { "\(remove) \($0)" }
        let other: Remedy =
            isImportedLease
            ? """
            to give the key all imported leases, run `pipamctl zone import FILE --merge --key \
            \(updateKey)`
            """
            : """
            to keep yours, correct the client, and run `\(remove) \(key.type) --key \(updateKey)`
            """
        return Problem(
            .updateCovered, .zone("\(zone)"),
            """
            the update key \(updateKey) wrote \(domain: key.owner) \(key.type) \(data.written), \
            but DNS answers only with your record, \(data.answered)
            """,
            remedies: ["to publish the key's address, run \(chain: removals)", other])
    }

    /// The notice that a guest has taken a name that another pipam wrote for one of its guests.
    static func updateCovered(
        _ key: RecordSetKey, in zone: DomainName, updateKey: String, written: String,
        by vmid: VMID
    ) -> Problem {
        Problem(
            .updateCovered, .zone("\(zone)"),
            """
            guest \(vmid) has taken the name \(domain: key.owner), which the pipam with the key \
            \(updateKey) wrote for \(written)
            """,
            remedies: ["rename guest \(vmid), or the guest of the other pipam"])
    }

    /// The beginning of a command that changes the entry at an address.
    private static func edit(_ address: ScopedAddress) -> ShellCommand {
        "pipamctl address set \(words: address.arguments)"
    }
}
