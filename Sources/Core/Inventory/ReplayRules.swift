/// The rules that decide what becomes of a person's command. A log stores the request and not its
/// result, so `Migration` turns off those that did not hold yet while it replays an old log.
/// Everywhere else all of them hold.
package struct ReplayRules: Hashable, Sendable {
    package init() {}

    // MARK: Claims

    /// Claims avoid every use in the address table, and may follow a guest.
    package var sharesAddressTable = true
    /// Addresses that can no longer be seen give way to those in the guest's configuration.
    package var yieldsSightings = true
    /// A claim outlasts changes of its network's prefix, keeps its place after it ends, and gets
    /// no address of a declared network inside its own.
    package var tiesClaimsToGuests = true
    /// Addresses of released claims are reused before those of expired claims. Repeating a claim
    /// by id, without naming or following a guest, detaches it from its guest.
    package var remembersReleases = true
    /// In an SDN zone without DHCP, the IPAM entry of a guest that is gone blocks nothing.
    package var ignoresOrphanedSDNEntries = true
    /// Claims avoid the addresses that were heard on guests' ports.
    package var avoidsHeardAddresses = true
    /// Claims also avoid the addresses that guests have only answered for.
    package var avoidsAnsweredAddresses = true
    /// A destroyed guest's MAC address can belong to a device, and only ARP replies count as
    /// evidence of proxy ARP.
    package var probesDevices = true
    /// The addresses that guests' MAC addresses use besides their own are recorded as devices are.
    package var keepsAddressesBehindGuests = true
    /// A sighting stays when its MAC address gets another owner, and guests' reports add to them.
    package var keepsSightings = true
    /// A restore keeps a claim whose network spans several in which the backup has the same key,
    /// and a confirmed claim of the backup whose address is on offer to its key in another pool.
    package var restoresOverlappingClaims = true
    /// After a restore, the backup's guests keep their addresses while Proxmox lacks them.
    package var awaitsRestoredGuests = true

    // MARK: Records, entries and settings

    /// Where one zone lies inside another, each has its own static records: the outer one keeps the
    /// delegation, with DS records and glue. There is no zone for the root.
    package var separatesZones = true
    /// Entries follow edits of their records and of their network's domain.
    package var keepsEntriesWhole = true
    /// Hosts whose network is not mapped to a domain keep their domain when another one is added.
    package var keepsHostDomain = true
    /// A key's lease can end at a name where others have addresses, and begin beside the
    /// operator's TXT record.
    package var managesLeases = true
    /// Entries can swap addresses in one edit, and an address that an entry has vacated is given to
    /// claims last. Editing an entry's record cannot move the entry to another device's address or
    /// a broadcast address. A new name in its PTR record is added, and does not rename the entry.
    package var guardsEntryMoves = true
    /// The first settings remove the hosts' names from the default zone without approval.
    package var letsFirstZoneGo = true
    /// Settings wait if they would remove a name that was derived from a guest's dotted name, but
    /// not for Foreman's records, which stay.
    package var guardsDerivedNames = true
    /// Settings do not wait for names that the brake holds for another cause.
    package var chargesOwnRemovals = true
    /// An edit of a network keeps a pending change of the same network pending.
    package var rebasesNetworkChanges = true
    /// Undoing a zone's change also restores entries, PTR records, overrides of guests' names and
    /// records that wait for their zone, and leads no entry's name to another's address.
    package var undoesZoneChangesWhole = true
    /// An entry's record keeps its TTL and comment under a new name, its second name moves with it,
    /// naming an address leaves a zone's own record there, and a new note adds no PTR record.
    package var keepsEntryRecords = true
    /// No zone is added at a name that keeps a CNAME record.
    package var refusesAliasAtNewApex = true
}
