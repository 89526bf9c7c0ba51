package import Inventory
package import Records
package import Zones

/// Why a command changed nothing, as values. `description` words it for people.
package indirect enum Refusal: Error, Hashable, Sendable {
    case settingsUnusable(ReverseZoneError)
    case settingsConflict(version: UInt64)
    case nothingPending(version: UInt64)
    case networkChanged(name: String)
    case deposed(term: UInt64)
    case notLeader
    case levelUnsupported(Subject)
    case levelNotHigher(current: UInt32)
    case nameHeld(NodeID)
    case alreadyMember(NodeID)
    case unknownMember(Subject)
    case tooMany(Limit)
    case formerMember(NodeID)
    case unknownSite(SiteID)
    case unusableSite(Flaw)
    case held(Subject)
    case inUse(vmid: VMID)
    case excluded(IPAddress, use: AddressUse?)
    case outsideRange(IPAddress)
    case subnetFull(Subject)
    case unknownSubnet(ClaimPool)
    case noClaim(Subject)
    case otherGrant(index: UInt64)
    case unusableClaim(Flaw)
    case claimsFull(limit: Int, user: String? = nil)
    case nameOfGuest(Subject)
    case recordsExist(Subject)
    case recordsChanged(version: UInt64)
    case unusableRecord(Flaw)
    case unknownZone(DomainName)
    case recordsFull(limit: Int)
    case importLost
    case nothingToUndo(DomainName)
    case noSuchZone(DomainName)
    case notSigned(DomainName)
    case signingChanged(version: UInt64)
    case unusableSigning(Flaw)
    case secretGood(id: UInt64)
    case unknownSecret(id: UInt64)
    case unusableSecret(id: UInt64)
    case unknownGuest(vmid: VMID)
    case unusableEdit(Flaw)
    case noEntry(ScopedAddress)
    case addressTaken(Conflict)
    case nameTaken(Conflict)
    case heldByOther(Conflict)
    case changedSince(Subject)
    case heldSince(Conflict)
    case ownRecords(RecordSetKey)
    case ownZone(DomainName)
    case otherKeys(DomainName)
    case backupLost
    case unusableBackup(Flaw)
    case noRecord(RecordSetKey)
    case unknownKey(name: String)
    case keyExists(name: String)
    case beyondRights(Flaw)
    case outsideZone(Flaw)
    case nameInUse(DomainName)
    case nameMissing(DomainName)
    case allocationLost
    /// A refusal that was read from a snapshot, which does not keep its values.
    case restored(Reason)

    /// The address of a refusal with the reason `excluded`. Snapshots keep it.
    package var excludedAddress: IPAddress? {
        if case .excluded(let address, _) = self { address } else { nil }
    }
}

extension Refusal {
    /// Who or what a refusal is about.
    package enum Subject: Hashable, Sendable {
        case othersAtServer, someRecord, zoneOfRecords
        case member(String)
        case node(NodeID)
        case level(UInt32)
        case pool(ClaimPool, range: AddressRange? = nil)
        case poolWithUnknownDevices(ClaimPool)
        case sharedPool(ClaimPool)
        case nestedSubnet(CIDR, server: String)
        case poolAround(ClaimPool, nested: CIDR, server: String)
        case claim(Claim)
        case ownClaim(Claim)
        case key(ClaimKey, at: IPAddress? = nil)
        case reservations(ReservationRemoval.Subject)
        case guest(vmid: VMID)
        case guests(vmids: [VMID])
        case recordSet(RecordSetKey)
        case recordSets(count: Int, zone: DomainName)
        case record(StaticKey)
        case entry(ScopedAddress)
        case network(String)
        case problem(String)
        case resolver(String)
        case updateKey(String)
        case zone(DomainName)
    }

    /// The limit that a refused command would exceed.
    package enum Limit: Hashable, Sendable {
        case pendingJoins, backupBytes, secrets, networks, keys, entries, aliases, overrides, mutes
        case resolvers, sites
    }

    /// An address or a name that an edit needs, and who or what has it.
    package enum Conflict: Hashable, Sendable {
        case address(ScopedAddress, use: AddressUse)
        case name(DomainName, of: Subject)
        case otherData(RecordSet)
        case staticRecord(RecordSetKey)
        case hostOrZone(DomainName)
        case reservedInSettings(DomainName)
        case withheld(Withholding)
    }

    /// The rule that a command breaks.
    package enum Flaw: Hashable, Sendable {
        case tokenLength, claimLifetime, tooManyExclusions, tooManyCandidates, unfitForEUI64
        case duplicateAllocation, reservationTooLarge, duplicateOption, duplicateSet
        case commentTooLong, rootZone, keyCount, duplicateKeyTag, keyTooLong, missingKeyRole
        case refreshTooLong, duplicateSignedSet, revisionExpired, otherCluster, setQuota, dataQuota
        case notUnicast(MACAddress)
        case missingSite(SiteID)
        case duplicateSite(SiteID)
        case authorityOfSite(SiteID)
        case siteWithMembers(SiteID)
        case home(SiteID)
        case joiningAsSite, collidingData
        case rangeOutside(CIDR)
        case finding(RecordFinding)
        case setsOutside(DomainName)
        case notProvisionable(RecordSetKey)
        case malformedData(RecordSetKey)
        case missingSOA(SerialNumber)
        case foreignSignedSet(DomainName, zone: DomainName)
        case duplicateOrLongEntry(ScopedAddress)
        case duplicateName(DomainName)
        case outsideZones(DomainName)
        case outsideGuestZones(DomainName)
        case delegated(DomainName, cut: DomainName)
        case zoneWildcard(DomainName)
        case unreadable(ClusterStateError)
        case foreignName(DomainName, zone: DomainName)
        case zoneNotGranted(DomainName)
        case nameNotGranted(DomainName, type: RecordType?)
        case reservedName(DomainName)
        case setTooLarge(RecordSetKey)
    }
}
