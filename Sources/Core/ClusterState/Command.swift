package import Inventory
package import Records
package import Zones

/// A change of the replicated state, which all nodes apply alike. It carries everything that it
/// depends on, such as the time and what was observed.
package struct Command: Hashable, Sendable {
    /// What a command does.
    package enum Body: Hashable, Sendable {
        /// Found the cluster: give it its id, and its first member if it has members. If there is a
        /// cluster already, nothing changes.
        case found(ClusterID, founder: Member? = nil)
        /// Replace the settings. If published names would go, the new settings wait for a person's
        /// approval, unless the terms say that there is one.
        case configure(ClusterSettings, ConfigureConditions = ConfigureConditions())
        /// Put the pending settings of this version in force, or drop them.
        case settleSettings(version: UInt64, isApproved: Bool)
        /// Store reports about guests.
        case reportGuests([GuestReport])
        /// Replace the list of hosts of the proposer's site.
        case reportHosts([Host])
        /// Record that these guests were proven to be destroyed. They are removed after the grace
        /// time.
        case reportGone([GuestID])
        /// Set the leader's time, and do what has become due by it: remove what is past its grace
        /// time, free claims that were not confirmed, accept addresses that have been seen for long
        /// enough, and publish what the brake has room for again.
        case advance
        /// Record the outcome of a plan for a provider. A record set counts as written unless a
        /// command that the plan did not know of changed it.
        case recordWrites(WriteReport)
        /// These record sets were found missing or different at the provider.
        case markPending(provider: String, keys: [RecordSetKey])
        /// Record what Proxmox's own networking publishes at the proposer's site.
        case reportSDN(SDNPublishing)
        /// Record what has changed in the subnets and the IPAM of the SDN at the proposer's site.
        case changeSDN(SDNChange)
        /// Let a zone of a provider be written to, since a person has seen and approved the first
        /// plan.
        case approve(provider: String, zone: String)
        /// Publish the changes that the mass-change brake holds back, on the operator's request.
        case releaseBrake(ReleaseScope)
        /// Pauses writing to providers. `false` resumes it, and marks every record set as pending.
        case pausePublishing(Bool)
        /// A member's version, level, addresses and key.
        case reportMember(MemberReport)
        /// A node asks whether it may join.
        case requestJoin(JoinRequest)
        /// The next node that joins under this name takes the place of the member that has it.
        case allowReplacement(name: String)
        /// Derive the zones by the rules of this level from now on.
        case raiseLevel(UInt32)
        /// Claim an IP address for a claim key.
        case claim(ClaimRequest)
        /// Confirm or release an address claim.
        case settleClaim(ClaimAction)
        /// Put or remove static record sets.
        case editRecords(RecordEdit)
        /// Store a part of an import under this number, for the `importZone` that names it.
        case stageRecords(UInt64, [RecordSet])
        /// Replace all static record sets of a zone.
        case importZone(ZoneImport)
        /// Remove the static record sets of a zone, and the zone itself if it is static.
        case removeZone(ZoneRemoval)
        /// Undo what the last import, addition or removal of a zone did.
        case reverseZone(ZoneUndo)
        /// Sign a zone, or change its policy or keys.
        case signZone(SigningRequest)
        /// Publish record sets of a signed zone with the signatures that the leader made.
        case publishZone(ZonePublication)
        /// Stop signing a zone. `base` is the version of its policy and keys that the caller saw.
        case unsignZone(DomainName, base: UInt64)
        /// Record whether secondaries may copy zones while these are unsigned.
        case settleTransfers(TransferVerdicts, isApproval: Bool)
        /// Make this the cluster's secret.
        case keepSecret(SecretOffer)
        /// Add copies of a secret for members that have none.
        case shareSecret(SecretOffer)
        /// These guests were found missing or different at an IPAM server.
        case markGuestsPending(server: String, [GuestID])
        /// Record the outcome of a plan for an IPAM server.
        case recordGuests(IPAMWriteReport)
        /// Store the links of a host.
        case reportLinks(HostLinks)
        /// Record devices that are no guests.
        case reportDevices(DeviceReport)
        /// These zones have passed a check at a watched resolver.
        case reportResolver(WatchedResolver)
        /// Hide a guest, or publish it again.
        case hideGuest(GuestHiding)
        /// Raise the serials of zones. Version 0.2.0 also restored backups with it.
        case restoreState(Restoration)
        /// Store a part of a backup, for the `restoreBackup` that names its number.
        case stageBackup(BackupPart)
        /// Continue from the state in a backup, of which this many parts were stored.
        case restoreBackup(UInt64, parts: UInt32)
        /// Take a step towards one state on all members, after one has replayed an old log.
        case adopt(Adoption)
        /// Set the state's time back to the leader's, if most voters agree with it.
        case turnClockBack
        /// Store the ownership marks of records for a provider that cannot store them itself.
        /// Proposed before the records that they mark are written.
        case keepMarks(provider: String, [StoredMark])
        /// Forget a provider that the settings no longer name and that has nothing of ours left.
        case forgetProvider(String)
        /// Make a record for a host that is being provisioned, or remove such records.
        case provisionRecord(RecordProvision)
        /// Reserve an address for such a host. With `acceptsOffer`, a claim on the address that was
        /// not confirmed counts as the host's.
        case reserveAddress(Reservation, acceptsOffer: Bool = false)
        /// End reservations.
        case freeAddress(ReservationRemoval)
        /// Record a step of making an address at an IPAM server for a claim.
        case allocate(AllocationStep)
        /// Add, change or remove a network. If published names would go, it waits like settings.
        case changeNetwork(NetworkChange)
        /// Set a guest's names and addresses, change entries, or undo a change.
        case edit(Edit)
        /// Change a key for dynamic updates, or carry out such an update.
        case keyed(UpdateKeyChange)
        /// Let the hosts of another Proxmox installation become members.
        case addSite(SiteAddition)
        /// Change or remove a site.
        case changeSite(SiteChange)
    }

    /// When it was proposed, in seconds since 1970.
    package let timeSeconds: UInt64
    package let body: Body
    /// The term of the leader that proposed it; `nil` for what any node may propose. A command of
    /// an earlier term than the last one is refused: its proposer was replaced as leader and did
    /// not know it.
    package let term: UInt64?
    /// Names of further hosts at its site whose guests the proposer may report, because their own
    /// agents cannot: they are missing or down.
    package let coveredNodes: [String]
    /// Who asked for it; `nil` for what agents do by themselves.
    package let author: CommandAuthor?

    package init(
        _ body: Body, atSeconds timeSeconds: UInt64, term: UInt64? = nil,
        covering coveredNodes: [String] = [], author: CommandAuthor? = nil
    ) {
        self.body = body
        self.timeSeconds = timeSeconds
        self.term = term
        self.coveredNodes = coveredNodes
        self.author = author
    }
}

/// Why a command or a snapshot could not be read or applied. The caller must not skip it and go on:
/// a state that misses one command differs from the others.
package enum ClusterStateError: Error, Hashable, Sendable, CustomStringConvertible {
    /// The bytes are no valid message.
    case damaged(what: String)
    /// A field has a value that is not valid; `field` names it.
    case invalidValue(field: String)
    /// A command that this version does not know.
    case unknownCommand
    /// An entry of the log that was applied already.
    case outOfOrder(index: UInt64, after: UInt64)
    /// A field that this version does not know.
    case unknownField(what: String)
    /// Rules that this version does not have.
    case levelTooHigh(UInt32, supported: UInt32)
    /// A command that was applied outside a log was refused.
    case refused(Refusal)

    /// Whether a later version of pipam can read the command or snapshot.
    package var isOfLaterVersion: Bool {
        switch self {
        case .unknownCommand, .unknownField, .levelTooHigh: true
        case .damaged, .invalidValue, .outOfOrder, .refused: false
        }
    }

    package var description: String {
        switch self {
        case .damaged(let what): "\(what) is damaged"
        case .invalidValue(let field): "field \(field) has a value without meaning"
        case .unknownCommand: "a command of a later version; upgrade this node"
        case .unknownField(let what):
            "\(what) has a field of a later version; upgrade this node"
        case .outOfOrder(let index, let last):
            "entry \(index) of the log came after entry \(last)"
        case .levelTooHigh(let level, let supported):
            "the cluster is at level \(level), this version knows \(supported); upgrade this node"
        case .refused(let refusal): refusal.description
        }
    }
}
