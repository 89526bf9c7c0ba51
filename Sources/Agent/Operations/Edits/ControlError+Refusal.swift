import ClusterState
import Control
import Problems
import Records
import StateStorage

extension ControlError {
    /// The error for a refused edit of guests, entries, records, zones, networks or keys.
    init(_ refusal: Refusal) {
        let remedy = refusal.remedy
        switch (refusal.reason, refusal) {
        case (.changedSince, _), (.heldSince, _):
            self = .conflict("\(refusal), so nothing was changed", remedy: remedy)
        case (.noEntry, _), (.unknownGuest, _), (.nothingToUndo, _), (.unknownZone, _):
            self = .notFound("\(refusal)", remedy: remedy)
        case (.heldByOther, _), (.nameOfGuest, _), (.addressTaken, _), (.nameTaken, _),
            (.recordsExist, _), (.recordsChanged, _), (.importLost, _), (.networkChanged, _),
            (.settingsUnusable, _), (.settingsConflict, _), (.keyExists, _), (.unknownKey, _),
            (_, .tooMany(.keys)), (_, .tooMany(.networks)), (_, .levelUnsupported(.level)):
            self = .conflict("\(refusal)", remedy: remedy)
        default: self = .invalid("\(refusal)", remedy: remedy)
        }
    }
}

extension Refusal {
    fileprivate var remedy: String {
        switch self {
        case .heldByOther, .nameOfGuest: commandHint("use --replace to take it")
        case .addressTaken(.address(_, let use)):
            "choose another address" + commandHint("; \(use.remedy)")
        case .nameTaken(.otherData):
            "choose another name"
                + commandHint(
                    """
                    ; pipamctl address set moves an entry to another address, and pipamctl record \
                    remove removes a record
                    """
                )
        case .nameTaken: "choose another name"
        case .changedSince, .heldSince: commandHint("pipamctl history shows what happened")
        case .noEntry: commandHint("pipamctl address list shows the entries")
        case .unknownGuest: commandHint("pipamctl guest list shows the guests and their VMIDs")
        case .recordsExist, .recordsChanged:
            "check the current records" + commandHint(" with pipamctl record list; then try again")
        case .importLost: commandHint("run pipamctl zone import again")
        case .nothingToUndo:
            commandHint("change the zone with pipamctl zone import or pipamctl record add instead")
        case .unknownZone: commandHint("pipamctl zone list shows them")
        case .networkChanged, .settingsConflict:
            commandHint("see pipamctl network list, and ") + "try again"
        case .settingsUnusable:
            "check the prefix" + commandHint(" against those in pipamctl network list")
        case .keyExists(let name):
            commandHint("pipamctl key set \(name) changes it, and prints its settings again")
        case .unknownKey: commandHint("pipamctl key list shows the keys")
        case .beyondRights(.setQuota), .beyondRights(.dataQuota):
            "import fewer leases, or make room: pipamctl record remove --key KEY --older-than 30d"
        case .recordsFull: "remove some" + commandHint(" with pipamctl record remove")
        case .tooMany(.entries): "remove some" + commandHint(" with pipamctl address remove")
        case .tooMany(.aliases):
            "use a wildcard, or add CNAME records" + commandHint(" with pipamctl record add")
        case .tooMany(.overrides):
            "give fewer, or remove some" + commandHint(" with pipamctl guest unset")
        case .tooMany(.networks): "remove one" + commandHint(" with pipamctl network remove")
        case .tooMany(.mutes):
            "name fewer, or end some" + commandHint(" with pipamctl problem unmute")
        case .tooMany(.resolvers):
            "remove one" + commandHint(" with pipamctl resolver unwatch ADDRESS")
        case .tooMany(.keys): "remove one" + commandHint(" with pipamctl key remove")
        case .levelUnsupported: commandHint("pipamctl cluster members shows each host's version")
        case .unusableEdit(let flaw), .unusableRecord(let flaw): flaw.remedy
        default: "nothing was changed"
        }
    }
}

extension Refusal.Flaw {
    fileprivate var remedy: String {
        switch self {
        case .outsideZones:
            commandHint("pipamctl zone list shows the zones, and pipamctl zone add adds one")
        case .outsideGuestZones:
            "choose a name in a network's domain" + commandHint("; see pipamctl network list")
        case .delegated(_, let cut): "choose another name, or add it at the name servers of \(cut)"
        case .zoneWildcard: "put the wildcard below the guest's or device's own name"
        case .duplicateOrLongEntry:
            "give each address once, with a note of at most \(ManualEntry.noteLimitOctets) bytes"
        case .duplicateName, .duplicateSet: "give it only once"
        case .commentTooLong: "shorten the comment"
        case .revisionExpired: commandHint("pipamctl history names the changes that can be undone")
        case .rootZone: "name a domain, such as example.com"
        default:
            "correct the records" + commandHint("; pipamctl record list shows those that are there")
        }
    }
}

extension AddressUse {
    fileprivate var remedy: String {
        switch usedBy {
        case .entry: "pipamctl address set changes an entry that is there"
        case .claim, .reservation: "pipamctl address release frees this one"
        case .record(_, isProvisioned: false): "pipamctl record remove frees this one"
        case .keyRecord(let key, let name):
            "pipamctl record remove \(key.owner.shellWord) --key \(name) frees this one"
        case .guest(let id, _, _, _), .behind(let id, _, _):
            "pipamctl guest show \(id) shows that guest's addresses"
        default: "pipamctl network show shows the free ones"
        }
    }
}
