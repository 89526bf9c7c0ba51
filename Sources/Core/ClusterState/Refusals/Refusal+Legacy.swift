import Zones
import Inventory

// Levels 1 to 4 store a text with each refusal, in snapshots and so in the digest. Members of
// earlier versions compute the same texts, so none may ever change.

extension Refusal {
    private static let legacyLimitOctets = 300

    /// Reads a refusal of levels 1 to 4. Its `legacyDetail` is the given text again.
    init(_ reason: Reason, legacyDetail text: String) {
        let vmid = reason == .inUse ? UInt32(text) : nil
        self = vmid.map(Self.inUse) ?? .restored(reason, legacyDetail: text)
    }

    /// The text that levels 1 to 4 store beside the reason. It is not for people.
    package var legacyDetail: String { legacyText.cut(toOctets: Self.legacyLimitOctets) }

    var legacyExcludedAddress: IPAddress? {
        guard case .restored(.excluded, let text) = self else { return nil }
        return IPAddress(text.prefix { $0 != "," })
    }

    var legacyHolder: String? {
        if case .restored(.held, let text) = self, !text.isEmpty { text } else { nil }
    }

    private var legacyText: String {
        switch self {
        case .restored(_, let text): text
        case .excluded(let address, let use): "\(address)" + (use.map { ", \($0)," } ?? "")
        case .claimsFull(let limit, let user): "\(limit)" + (user.map { " of \($0)'s" } ?? "")
        case .tooMany(.backupBytes): "octets in the backup"
        case .unknownZone(let name), .nothingToUndo(let name), .noSuchZone(let name),
            .notSigned(let name), .ownZone(let name), .otherKeys(let name), .nameInUse(let name),
            .nameMissing(let name):
            "\(name)"
        case .settingsConflict(let number), .nothingPending(let number),
            .recordsChanged(let number), .signingChanged(let number), .deposed(let number),
            .otherGrant(let number), .secretGood(let number), .unknownSecret(let number),
            .unusableSecret(let number):
            "\(number)"
        case .networkChanged(let name), .unknownKey(let name), .keyExists(let name): name
        case .levelNotHigher(let number), .inUse(let number), .unknownGuest(let number): "\(number)"
        case .nameHeld(let node), .alreadyMember(let node), .formerMember(let node): "\(node)"
        case .settingsUnusable(let error): "\(error)"
        case .levelUnsupported(let subject), .unknownMember(let subject), .held(let subject),
            .subnetFull(let subject), .noClaim(let subject), .recordsExist(let subject),
            .changedSince(let subject), .nameOfGuest(let subject):
            "\(subject)"
        case .tooMany(let limit): "\(limit)"
        case .outsideRange(let address): "\(address)"
        case .unknownSubnet(let pool): "\(pool)"
        case .unusableClaim(let flaw), .unusableRecord(let flaw), .unusableSigning(let flaw),
            .unusableEdit(let flaw), .unusableBackup(let flaw), .beyondRights(let flaw),
            .outsideZone(let flaw):
            flaw.legacyText
        case .recordsFull(let number): "\(number)"
        case .noEntry(let address): "\(address)"
        case .addressTaken(let conflict), .nameTaken(let conflict), .heldByOther(let conflict),
            .heldSince(let conflict):
            "\(conflict)"
        case .ownRecords(let key), .noRecord(let key): "\(key)"
        default: ""
        }
    }
}

extension Refusal.Flaw {
    fileprivate var legacyText: String {
        switch self {
        case .tokenLength: "a token has 1 to 128 octets"
        case .notUnicast(let mac): "\(mac) is not a hardware address of one interface"
        case .unfitForEUI64: "needs a hardware address and an IPv6 /64"
        case .duplicateAllocation: "the number of an allocation stands twice"
        case .duplicateOption: "an option stands twice"
        case .duplicateSet: "a record set stands twice"
        case .keyTooLong: "a key is longer than 4096 octets"
        case .finding(let finding): finding.storedText
        default: description
        }
    }
}
