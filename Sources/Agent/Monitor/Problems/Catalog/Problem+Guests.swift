import ClusterState
import Inventory
import Problems
import TerminalText

/// The problems of guests. `labels` names the first guests of a list.
extension Problem {
    static func tokenMissing(for ids: [GuestID], labels: String) -> Problem {
        Problem(
            .tokenMissing, .guests,
            """
            no address is known for \(labels), since pipam has no Proxmox API token to query guest \
            agents
            """,
            items: ids.map(\.description),
            namesAllItems: ids.count <= ReplicatedState.labelledGuests)
    }

    static func guestsNotBack(_ ids: [GuestID], labels: String, untilSeconds end: UInt64) -> Problem
    {
        Problem(
            .guestsNotBack, .guests,
            """
            Proxmox lacks \(Wording.count(ids.count, "guest")) of the restored backup: \(labels); \
            names, addresses and claims are kept until \(UTCText.minute(end))
            """,
            items: ids.map(\.description),
            namesAllItems: ids.count <= ReplicatedState.labelledGuests)
    }

    /// The notice that a guest's fixed IPv6 address is in a prefix that its router has given up.
    ///
    /// - Parameter key: the option in Proxmox that has the address; `nil` if it is set in pipam.
    static func guestPrefixEnded(_ guest: Guest, address: IPAddress, key: String?) -> Problem {
        let remedy: Remedy =
            if let key {
                "set ip6 of its \(key) in Proxmox to auto, or to an address in the present prefix"
            } else {
                "set another one, or run `pipamctl guest unset \(guest.id.vmid) --address`"
            }
        return Problem(
            .guestPrefixEnded, .guest(guest.id.vmid),
            """
            \(guest.label) is published with the fixed address \(address), but \
            \(EndedAddress.Cause.prefixEnded)
            """,
            remedies: [remedy])
    }

    static func guestAddressReused(
        _ guest: Guest, address: IPAddress, by mac: MACAddress, leaseEnd: UInt64?
    ) -> Problem {
        let end = leaseEnd.map { "; the name ends with its lease (\(UTCText.minute($0)))" } ?? ""
        return Problem(
            .guestAddressReused, .guest(guest.id.vmid),
            """
            \(guest.label) is stopped, and its name leads to \(address), which another device \
            (\(mac)) now uses\(end)
            """,
            remedies: [
                Remedy(
                    "start the guest, so that it gets another lease",
                    "or run `pipamctl guest hide \(guest.id.vmid)`", action: .hide)
            ])
    }

    static func guestAddressContradicted(
        _ guest: Guest, set: IPAddress, found: IPAddress, on nic: String, source: String
    ) -> Problem {
        let vmid = guest.id.vmid
        return Problem(
            .guestAddressContradicted, .guest(vmid),
            "\(guest.label) is set to \(set), but has \(found) on \(nic), according to \(source)",
            remedies: [
                Remedy(
                    "if that is right, run `pipamctl guest unset \(vmid) --address`",
                    "if not, correct the address in the guest"), .setAddress(of: vmid),
            ])
    }

    /// The notice that another guest or a record has the name of a guest's alias.
    ///
    /// - Parameter alias: as it was set; `name` is its whole name.
    static func guestAliasTaken(_ guest: Guest, alias: String, name: DomainName, holder: String)
        -> Problem
    {
        Problem(
            .guestAliasTaken, .guest(guest.id.vmid),
            "the alias \(domain: name) is set for \(guest.label), but \(holder) has that name",
            remedies: [
                """
                run `pipamctl guest unset \(guest.id.vmid) --alias \(alias)`, or take the name \
                from the other
                """
            ])
    }

    /// Another guest, the heir, has the name that a guest's aliases led to.
    static func aliasesLost(
        _ aliases: [String], of former: (vmid: VMID, label: String),
        to heir: (vmid: VMID, label: String),
        name: DomainName, in zone: DomainName
    ) -> Problem {
        let shown = aliases.prefix(5).joined(separator: ", ") + (aliases.count > 5 ? ", ..." : "")
        return Problem(
            .recordTargetMissing, .zone("\(zone)"),
            """
            the aliases of \(former.label) are not answered, since \(heir.label) has its name \
            \(domain: name): \(shown)
            """,
            remedies: [.move(former.vmid, to: heir.vmid, after: "to hand them over")])
    }

    static func guestCopied(_ copy: Guest, of original: VMID, which fate: GuestCopy.Fate) -> Problem
    {
        let clause =
            switch fate {
            case .running: "which runs and keeps everything"
            case .stopped: "which is stopped"
            case .destroyed: "which was destroyed"
            case .silent: "whose site does not answer"
            }
        let vmid = copy.id.vmid
        return Problem(
            .guestCopied, .guest(vmid),
            "\(copy.label) has the name and MAC address of guest \(original), \(clause)",
            remedies: [
                .move(original, to: vmid, after: "to give it that guest's edits and claims"),
                "if it is only a test, run `pipamctl problem mute guest_copied \(vmid)`",
            ])
    }
}

extension Remedy {
    fileprivate static func move(_ old: VMID, to new: VMID, after start: Phrase) -> Remedy {
        Remedy(
            "\(start), run `pipamctl guest move \(old) \(new)`",
            action: .moveGuest(from: "\(old)", to: "\(new)"))
    }
}
