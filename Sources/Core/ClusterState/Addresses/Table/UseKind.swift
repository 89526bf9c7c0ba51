/// The ways in which an address can be in use, in order of precedence: among the uses of one
/// address, the earliest kind holds it. `verdicts` says which requesters each kind blocks.
///
/// A new kind needs a row here, its uses in `AddressTable+Uses.swift`, its numbers in
/// `UnavailableAddresses.swift`, and a line in docs/reference/address-rules.md.
enum UseKind: CaseIterable, Sendable {
    case host, guest, reservation, claim, entry, gateway, sdnEntry, record, nameServer
    case missingGuest, nextAddress, keyRecord, furtherHostAddress, device, behindGuest
    case destroyedGuest, range, endedClaim

    /// Whether a requester may have an address that has such a use.
    enum Verdict: String {
        case no, yes
        /// Only if the use is the requester's own, see `AddressRequester.swift`.
        case own
        /// As `own`, but others too when nothing else is left.
        case last
        /// As `last`, and after those; but the proposer refuses it unless the caller allows that.
        case optIn = "opt-in"
        /// As `yes`; but the proposer refuses it while a device answers there.
        case ifSilent = "if silent"
    }

    /// What the use means for each requester.
    struct Verdicts {
        let title: String
        /// The verdict for a claim whose address pipam or an IPAM server chooses.
        let automatic: Verdict
        /// The verdict for a claim or reservation that names the address, or has had it.
        let explicit: Verdict
        /// The verdict when Foreman asks whether the address is free.
        let foreman: Verdict
        /// The verdict for a guest whose traffic shows the address.
        let heard: Verdict
        /// The verdict for an operator's entry, or an address that the operator sets for a guest.
        let entry: Verdict

        fileprivate init(
            _ title: String, _ automatic: Verdict, _ explicit: Verdict, _ foreman: Verdict,
            _ heard: Verdict, _ entry: Verdict
        ) {
            self.title = title
            self.automatic = automatic
            self.explicit = explicit
            self.foreman = foreman
            self.heard = heard
            self.entry = entry
        }
    }

    /// For each kind of requester, whether it may have an address that has this use.
    var verdicts: Verdicts {
        switch self {
        case .host: Verdicts("a host", .no, .no, .no, .no, .no)
        case .guest: Verdicts("a guest", .own, .own, .own, .own, .own)
        case .reservation: Verdicts("a reservation of Foreman's", .own, .own, .own, .own, .own)
        case .claim: Verdicts("a claim", .own, .own, .own, .own, .own)
        case .entry: Verdicts("an entry of yours", .own, .own, .own, .yes, .own)
        case .gateway: Verdicts("a gateway", .own, .own, .no, .own, .own)
        case .sdnEntry: Verdicts("an address in Proxmox's IPAM", .own, .own, .own, .own, .own)
        case .record: Verdicts("a record", .own, .own, .own, .yes, .own)
        case .nameServer: Verdicts("a name server", .own, .own, .no, .yes, .own)
        case .missingGuest:
            Verdicts("a guest that is not back after a restore", .own, .own, .own, .yes, .own)
        case .nextAddress: Verdicts("a guest from its next start on", .own, .own, .own, .yes, .yes)
        case .keyRecord:
            Verdicts("a record that an update key has written", .own, .own, .own, .yes, .yes)
        case .furtherHostAddress:
            Verdicts(
                "a host's further address, as on a NIC for backups", .own, .own, .own, .yes, .yes)
        case .device: Verdicts("a device that was seen", .optIn, .ifSilent, .yes, .yes, .yes)
        case .behindGuest:
            Verdicts("a further address behind a guest's NIC", .optIn, .ifSilent, .yes, .yes, .yes)
        case .destroyedGuest: Verdicts("a destroyed guest", .last, .yes, .yes, .yes, .yes)
        case .range:
            Verdicts("a DHCP or reserved range, a broadcast address", .own, .own, .no, .yes, .own)
        case .endedClaim:
            Verdicts(
                "a claim that has ended, or an entry that has moved away", .last, .yes, .yes, .yes,
                .yes)
        }
    }

    /// Addresses with such a use count as used in their network.
    var countsAsUsed: Bool { ![.destroyedGuest, .range, .endedClaim].contains(self) }
}

extension AddressTable {
    /// The rows of the matrix, as docs/reference/address-rules.md prints them.
    package static var printedRows: [String] {
        UseKind.allCases.map(\.verdicts).map { row in
            let verdicts = [row.automatic, row.explicit, row.foreman, row.heard, row.entry].map(
                \.rawValue)
            return "| " + ([row.title] + verdicts).joined(separator: " | ") + " |"
        }
    }
}
