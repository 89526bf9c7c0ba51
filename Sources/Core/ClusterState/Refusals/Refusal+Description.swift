import Inventory
import Problems
import Records
import Zones

extension Refusal: CustomStringConvertible {
    package var description: String {
        switch self {
        case .settingsUnusable(let error): "settings: \(error)"
        case .settingsConflict(let version):
            "the settings have changed in the meantime, to version \(version)"
        case .nothingPending(let id): "no settings of version \(id) are waiting for approval"
        case .networkChanged(let name):
            "network \(name) was added, changed or removed in the meantime"
        case .deposed(let term): "another node became the leader in term \(term); try again"
        case .notLeader: "only the leader may do that"
        case .levelUnsupported(let subject):
            "this needs a newer pipam on every member (\(subject) is too old); upgrade all hosts"
        case .levelNotHigher(let level): "the cluster is at level \(level) already"
        case .nameHeld(let node):
            "member \(node) has that name; pipamctl cluster replace lets the new one take it"
        case .alreadyMember(let node): "\(node) is a member already"
        case .unknownMember(let subject): "\(subject) is not a member"
        case .formerMember(let node):
            "node \(node) was removed from the cluster; run pipam reset, and the host joins "
                + "as a new member"
        case .tooMany(let limit): "too many \(limit)"
        case .held(let subject): "held by \(subject)"
        case .inUse(let vmid): "in use by guest \(vmid)"
        case .excluded(let address, nil): "\(address) is never given out"
        case .excluded(let address, let use?): "\(address), \(use), is never given out"
        case .outsideRange(let address): "\(address) is outside the range"
        case .subnetFull(let subject): subject.shortage
        case .unknownSubnet(let pool): "\(pool) is not one of the subnets in the settings"
        case .noClaim(let subject): "\(subject) holds no address there"
        case .otherGrant(let index): "the claim was granted by command \(index)"
        case .nameOfGuest(let subject): "guests would lose names: \(subject)"
        case .recordsExist(let subject): "there are records already: \(subject)"
        case .recordsChanged(let new): "the records have changed in the meantime, to version \(new)"
        case .unknownZone(let name): "there is no zone \(name), or it has no records of your own"
        case .recordsFull(let limit): "there can be at most \(limit) record sets"
        case .nothingToUndo(let name): "there is no import, addition or removal of \(name) to undo"
        case .importLost: "the import took too long and was dropped; start it again"
        case .noSuchZone(let name): "there is no zone \(name)"
        case .notSigned(let name): "\(name) is not signed"
        case .signingChanged(let new): "the signing has changed in the meantime, to version \(new)"
        case .unusableSigning(let flaw): "signing: \(flaw)"
        case .secretGood(let id): "secret \(id) is still good"
        case .unknownSecret(let id): "there is no secret \(id)"
        case .unusableSecret(let id): "no member could open secret \(id)"
        case .unknownSite(let site): "there is no site \(site)"
        case .unknownGuest(let vmid): "there is no guest \(vmid)"
        case .noEntry(let address): "there is no entry for \(address)"
        case .changedSince(let subject): "\(subject) has changed since"
        case .heldSince(let conflict): "\(conflict) by now"
        case .ownRecords(let key): "this cluster has records of its own, such as \(key)"
        case .ownZone(let name): "this cluster has a zone of its own, \(name)"
        case .otherKeys(let name): "\(name) is signed with other keys"
        case .backupLost: "the restore took too long, or another one began meanwhile"
        case .unusableBackup(let flaw): "the backup cannot be used: \(flaw)"
        case .allocationLost: "the IPAM server took too long, so the claim was given up; try again"
        case .noRecord(let key): "there is no record \(key)"
        case .unknownKey(let name): "there is no key \(name)"
        case .keyExists(let name): "there is a key \(name) already"
        case .nameInUse(let name): "\(name) is in use"
        case .nameMissing(let name): "there is nothing at \(name)"
        case .claimsFull(let limit, let user):
            "no more than \(limit)\(user.map { " of \($0)'s" } ?? "") addresses can be claimed"
        case .unusableClaim(let flaw), .unusableRecord(let flaw), .unusableEdit(let flaw),
            .unusableSite(let flaw), .beyondRights(let flaw), .outsideZone(let flaw):
            "\(flaw)"
        case .addressTaken(let what), .nameTaken(let what), .heldByOther(let what): "\(what)"
        case .restored(let reason):
            "refused (\(reason)) while this host was catching up; try again for the details"
        }
    }

    /// Who has the address that a claim asked for, as the API's key `holder` shows it; `nil` if
    /// that is not known.
    package var holder: String? {
        switch self {
        case .held(let subject): "\(subject)"
        case .inUse(let vmid): "\(vmid)"
        default: nil
        }
    }
}

extension Refusal.Subject: CustomStringConvertible {
    private static let listLimit = 5

    package var description: String {
        switch self {
        case .member(let name): name
        case .node(let node): "\(node)"
        case .level(let level): "level \(level)"
        case .pool(let pool, let range):
            "\(pool)" + (range.map { ", \($0.first) to \($0.last)" } ?? "")
        case .sharedPool(let pool): "\(pool)"
        case .poolWithUnknownDevices(let pool): "\(pool), where unknown devices answer,"
        case .claim(let claim): claim.holder
        case .ownClaim(let claim): "\(claim.holder) at \(claim.address)"
        case .key(let key, let address): "\(key)" + (address.map { " at \($0)" } ?? "")
        case .reservations(let subject): "\(subject)"
        case .nestedSubnet(let subnet, let server): "the nested subnet \(subnet) at \(server)"
        case .poolAround(let pool, let subnet, let server):
            "\(pool) outside its nested subnets at \(server), such as \(subnet),"
        case .othersAtServer: "others at an IPAM server"
        case .guest(let vmid): "guest \(vmid)"
        case .guests(let vmids): vmids.sample(Self.listLimit)
        case .recordSet(let key): "\(key)"
        case .recordSets(let count, let zone): "\(count) in \(zone)"
        case .record(let key): "the record \(key)"
        case .problem(let key): "the muting of \(key)"
        case .resolver(let words): words
        case .someRecord: "a record of yours"
        case .entry(let address): "the entry for \(address)"
        case .updateKey(let name): "key \(name)"
        case .network(let name): "network \(name)"
        case .zone(let apex): "zone \(apex)"
        case .zoneOfRecords: "the zone of its records"
        }
    }
}

extension Refusal.Limit: CustomStringConvertible {
    package var description: String {
        switch self {
        case .pendingJoins: "nodes that wait to join"
        case .backupBytes: "bytes in the backup"
        case .secrets: "secrets that something is sealed with"
        case .networks: "networks"
        case .mutes: "mutes: there can be \(Mutes.limit)"
        case .sites: "sites: there can be \(SiteTable.limit)"
        case .resolvers: "watched resolvers: there can be \(WatchedResolvers.limit)"
        case .keys: "keys: there can be \(UpdateKey.limit)"
        case .aliases: "aliases: an entry can have \(ManualEntry.aliasLimit)"
        case .entries: "entries: there can be \(ManualEntry.limit)"
        case .overrides: "aliases or addresses: a guest can have \(GuestOverrides.limit)"
        }
    }
}

extension Refusal.Conflict: CustomStringConvertible {
    package var description: String {
        switch self {
        case .address(let address, let use): "\(address) \(use.phrase)"
        case .name(let name, let holder): "\(name) is a name of \(holder)"
        case .otherData(let set):
            "\(set.key.owner) has the \(set.key.type) record \(set.presentations.first ?? "")"
        case .staticRecord(let key): "\(key.owner) has a \(key.type) record of yours"
        case .hostOrZone(let name): "\(name) is the name of a host or a zone"
        case .reservedInSettings(let name): "\(name) is reserved in the settings"
        case .withheld(let obstacle): "\(obstacle)"
        }
    }
}

extension Refusal.Flaw: CustomStringConvertible {
    package var description: String {
        switch self {
        case .tokenLength: "a token has 1 to 128 bytes"
        case .notUnicast(let mac): "\(mac) is not a MAC address of one interface"
        case .claimLifetime: "a claim lives 1 second to 30 days"
        case .tooManyExclusions: "too many ranges are left out"
        case .tooManyCandidates: "too many addresses are named"
        case .rangeOutside(let subnet): "the range does not lie in \(subnet)"
        case .unfitForEUI64: "the strategy eui64 needs a MAC address as key, and an IPv6 /64"
        case .duplicateAllocation: "the number of an allocation is given twice"
        case .reservationTooLarge: "a reservation says too much"
        case .duplicateOption: "an option is given twice"
        case .duplicateSet: "a record set is given twice"
        case .commentTooLong: "the comment is too long"
        case .finding(let finding):
            if case .tooLarge(let size) = finding.kind {
                "\(finding.key): \(size) bytes are more than an answer holds"
            } else {
                "\(finding)"
            }
        case .rootZone: "a root zone cannot be made"
        case .setsOutside(let apex): "sets outside \(apex)"
        case .notProvisionable(let key): "\(key) cannot be made"
        case .malformedData(let key): "the data of \(key) does not fit its type"
        case .keyCount: "a zone has 1 to \(SigningRequest.keyLimit) keys"
        case .duplicateKeyTag: "two keys have one tag"
        case .keyTooLong: "a key is longer than \(SigningRequest.keyLimitOctets) bytes"
        case .missingKeyRole: "no key signs the keys, or none the zone"
        case .refreshTooLong: "signatures are to be made anew before they are made"
        case .missingSOA(let serial): "no SOA record with serial \(serial)"
        case .duplicateSignedSet: "a record set stands in it twice"
        case .foreignSignedSet(let name, let zone): "\(name) is not in \(zone)"
        case .duplicateOrLongEntry(let address):
            "\(address) is given twice, or its note is too long"
        case .duplicateName(let name): "\(name) is given twice"
        case .outsideZones(let name): "\(name) is in none of the zones"
        case .outsideGuestZones(let name): "\(name) is in none of the guests' zones"
        case .delegated(let name, let cut): "\(name) is under \(cut), which is delegated"
        case .zoneWildcard(let name): "\(name) would answer for every guest that does not exist"
        case .revisionExpired: "that change is no longer kept"
        case .unreadable(let error): "\(error)"
        case .duplicateSite(let site): "there is a site \(site) already"
        case .authorityOfSite(let site):
            "it has the CA of the site \(site), so it is a copy of that one"
        case .siteWithMembers(let site): "the site \(site) still has members"
        case .home(let site): "the site \(site) is home"
        case .joiningAsSite:
            "this installation is joining another one as a site; try again in a few minutes"
        case .collidingData: "both sides give an address or a name to different owners"
        case .missingSite(let site): "it lacks the site \(site)"
        case .otherCluster: "it is meant for another cluster"
        case .foreignName(let name, let zone): "\(name) is not in the zone \(zone)"
        case .zoneNotGranted(let zone): "the key has no rights in \(zone)"
        case .nameNotGranted(let name, let type):
            "the key may not write \(type.map { "\($0) records at " } ?? "")\(name)"
        case .reservedName(let name): "the name \(name) is reserved"
        case .setTooLarge(let key): "\(key) would exceed \(UpdateKey.setLimitOctets) bytes"
        case .setQuota: "a key can have \(UpdateKey.setLimit) record sets"
        case .dataQuota: "a key can have \(UpdateKey.dataLimitOctets) bytes of data"
        }
    }
}

extension Refusal.Subject {
    /// Why no address is given out there.
    fileprivate var shortage: String {
        guard case .sharedPool = self else { return "no address of \(self) is free" }
        return "another pipam gives out addresses of \(self) too, and this one has no range there"
    }
}
