/// Feature flags for deriving zones from guests and from the operator's input. Each is enabled from
/// a numbered level on. All members of a cluster use the same level, which rises only when every
/// member supports the next one, so that different versions of pipam derive the same zones.
///
/// Callers test a single flag and never compare levels themselves. A new command needs no flag: it
/// declares its level in `Command.Body.level`.
package struct DerivationRules: Hashable, Sendable {
    /// The levels that this version supports. A new cluster starts at the level of its first node.
    package static let knownLevels: ClosedRange<UInt32> = Level.v010...Level.v090
    /// The rules of the highest level that this program knows.
    package static let latest = DerivationRules(level: knownLevels.upperBound)
    /// The last rules without `derivesNames` and `believesEvidence`.
    package static let levelTwo = DerivationRules(level: Level.v020)

    package let level: UInt32

    /// The rules of one level, which must be in `knownLevels`.
    package init(level: UInt32) {
        self.level = level
    }

    // MARK: What the levels change

    /// Of several guests that claim a name or an address, a running one gets it before a stopped
    /// one, and that before a destroyed one. An address is given only to a guest that also has the
    /// name under which it would be published.
    package var awardsTogether: Bool { level >= Level.v020 }
    /// A guest's recent past is kept for a while: its name in Proxmox, that it ran, what it
    /// claimed, and which addresses moved to it from other guests.
    package var remembersGuests: Bool { level >= Level.v020 }
    /// A /128 IPv6 address beside one with a shorter prefix counts as a lease of DHCPv6, unless it
    /// was seen to move between guests.
    package var acceptsDHCPv6Leases: Bool { level >= Level.v020 }
    /// Tags are compared without regard to letter case, as Proxmox does.
    package var foldsTags: Bool { level >= Level.v020 }
    /// The settings may choose guests by tag and pool.
    package var selectsGuests: Bool { level >= Level.v020 }
    /// A guest has names for `AddressLimit.count` addresses at most.
    package var limitsAddresses: Bool { level >= Level.v020 }
    /// Reverse zones may cover all unique local addresses.
    package var servesUniqueLocal: Bool { level >= Level.v020 }
    /// If zones are also written to providers and the settings name no name server, our own zones
    /// name the hosts, with their addresses. At level 1 they name a placeholder without an address.
    package var namesHostsBesideProviders: Bool { level >= Level.v020 }
    /// The brake, which limits mass changes to a zone, neither holds nor counts changes caused by a
    /// running guest that is seen with a new address.
    package var believesSightings: Bool { level >= Level.v020 }
    /// Where one zone lies inside another, each has its own static records: the outer one keeps the
    /// delegation, with DS records and glue.
    package var separatesZones: Bool { level >= Level.v020 }

    /// A name may have both records of a guest and static records of other types.
    package var sharesNames: Bool { level >= Level.v020 }

    /// The operator cannot add a zone for the root.
    package var refusesRootZone: Bool { level >= Level.v020 }

    /// What an import, addition or removal of a zone changed is kept, so that it can be undone.
    package var keepsZoneChanges: Bool { level >= Level.v020 }

    /// The SOA record of a static zone may have a TTL of its own.
    package var keepsAuthorityTTL: Bool { level >= Level.v020 }

    /// Guests are written to IPAM servers.
    package var tracksPendingGuests: Bool { level >= Level.v020 }

    /// Hosts report their links, how guests' interfaces are attached to them, and the addresses of
    /// guests in their neighbour tables.
    package var keepsAttachments: Bool { level >= Level.v020 }

    /// Commands name their author, and guests can be hidden.
    package var keepsHistory: Bool { level >= Level.v020 }

    /// A provider may get only part of the zones, and translated addresses.
    package var givesViews: Bool { level >= Level.v020 }

    /// Addresses and records can be made for hosts that Foreman provisions.
    package var provisionsHosts: Bool { level >= Level.v020 }

    /// IPAM servers may choose the addresses that are claimed.
    package var allocatesOutside: Bool { level >= Level.v020 }

    /// The first configuration may remove hosts' names from the default zone without approval.
    package var letsFirstZoneGo: Bool { level >= Level.v020 }

    /// A static zone may have an expiry time, when it is removed with its records.
    package var endsZones: Bool { level >= Level.v020 }

    /// Addresses that can no longer be seen give way to those in the guest's configuration.
    package var yieldsSightings: Bool { level >= Level.v030 }

    /// An interface inside a guest is accepted under any name if it has the MAC address of a
    /// configured NIC (netN). A NIC that is not configured in Proxmox may be accepted too.
    package var believesEvidence: Bool { level >= Level.v030 }

    /// An IPv6 address that the guest generated is accepted once it is the oldest in its prefix.
    package var detectsLastingAddresses: Bool { level >= Level.v030 }

    /// Enables further naming rules: a name is derived from a dotted one outside the zones, the
    /// name in Proxmox replaces a host name that is refused or in use, a full name prefers mapped
    /// addresses, and an alias may be a wildcard.
    package var derivesNames: Bool { level >= Level.v030 }

    /// Only the operator gives out `wpad` and `isatap`. No wildcard of a key or of a guest's notes
    /// answers for them, or for a reserved name.
    package var guardsDiscoveryNames: Bool { level >= Level.v090 }

    /// When a zone ends whose DNAME record redirected a former domain, its names are removed at
    /// providers.
    package var endsFormerNames: Bool { level >= Level.v090 }

    /// The brake counts guests and not record sets, and lets renamed and destroyed guests pass.
    package var brakesGuests: Bool { level >= Level.v030 }

    /// Foreman's records do not count as names that other settings would remove.
    package var keepsProvisionedNames: Bool { level >= Level.v030 }

    /// The state's time goes back if the voters' clocks were ahead and are right again.
    package var turnsClockBack: Bool { level >= Level.v030 }

    /// A zone change that undid another one is marked as an undo.
    package var marksUndoing: Bool { level >= Level.v030 }

    /// An address that a guest lost stays at IPAM servers for the grace time.
    package var awaitsAddresses: Bool { level >= Level.v030 }

    /// Claims avoid every use in the address table but those of destroyed guests, and may follow a
    /// guest or belong to a user. Networks can be declared. A guest does not get the reverse name
    /// of an address that is claimed for another MAC address.
    package var sharesAddressTable: Bool { level >= Level.v030 }

    /// Hosts report the addresses that they find in the traffic on VMs' bridge ports.
    package var hearsGuests: Bool { level >= Level.v030 }

    /// A guest that cannot have the name or the primary MAC address in its notes is published as
    /// if it had not asked for it.
    package var ignoresRefusedGuestSettings: Bool { level >= Level.v040 }

    /// An address that moved between running guests, which each keep another one in its network,
    /// is a floating one, whatever its prefix.
    package var detectsFloatingAddresses: Bool { level >= Level.v040 }

    /// The reporting host selects a guest's addresses, and the state adds none to them. An address
    /// heard in traffic may replace an older one from another source, and a DHCP lease takes an
    /// address away from a guest that is not running.
    package var weighsEvidence: Bool { level >= Level.v040 }

    /// A claim can say which guest it is for, have an id, and take over its guest's address. It
    /// outlasts changes of its network's prefix, and keeps its place after it expires.
    package var tiesClaimsToGuests: Bool { level >= Level.v040 }

    /// No claim gets the network address or the broadcast address of a network that lies inside its
    /// own.
    package var skipsNestedNetworkAndBroadcast: Bool { level >= Level.v040 }

    /// A claim for any free address skips declared networks that are nested in its own network.
    package var sparesInnerNetworks: Bool { level >= Level.v040 }

    /// After a pipam backup is restored, its guests keep their names and addresses while they are
    /// still missing from Proxmox.
    package var awaitsRestoredGuests: Bool { level >= Level.v040 }

    /// The subnets of Proxmox's SDN and the entries of its IPAM are kept, and a network has the
    /// routing domain of its bridge and VLAN.
    package var knowsSDN: Bool { level >= Level.v040 }

    /// The settings may give a name to all guests of a network, say which IPv6 addresses get the
    /// names of IPv4 ones, and have VMs named by their host names.
    package var hasNamingOptions: Bool { level >= Level.v040 }

    /// Devices other than guests are recorded, and their addresses are not given to claims.
    package var keepsDevices: Bool { level >= Level.v040 }

    /// The operator can set guests' names and addresses, keep entries for other addresses, and undo
    /// recent changes.
    package var acceptsEdits: Bool { level >= Level.v040 }

    /// Networks can be added by command, beside those of the settings file.
    package var addsNetworks: Bool { level >= Level.v040 }

    /// TSIG keys can be added, and can write records by dynamic updates (RFC 2136).
    package var acceptsUpdates: Bool { level >= Level.v040 }

    /// A key's secret can be replaced, and the time of its last successful update is kept.
    package var maintainsKeys: Bool { level >= Level.v050 }

    /// Edits of entries and keys name what they were planned against. Changes of keys and waiting
    /// changes can be undone, and so can several changes of one thing in a row.
    package var unifiesEdits: Bool { level >= Level.v050 }

    /// A key's records have the time of their last write. The operator can remove them, and give a
    /// key the leases of a zone file. A lease can end at a name where others have addresses,
    /// and begin beside the operator's TXT record.
    package var managesLeases: Bool { level >= Level.v050 }

    /// A TSIG key for dnsweaver can be allowed to write the hashed names at which dnsweaver stores
    /// its state.
    package var grantsHashLabels: Bool { level >= Level.v050 }

    /// Entries have aliases, follow edits of their records and their network's domain, and share
    /// their name with the guest that they were made for.
    package var keepsEntriesWhole: Bool { level >= Level.v050 }

    /// The operator can mute problems.
    package var mutesProblems: Bool { level >= Level.v050 }

    /// Hosts whose network is not mapped to a domain keep their domain when another one is added.
    package var keepsHostDomain: Bool { level >= Level.v050 }

    /// Addresses of released claims are reused before those of expired claims.
    package var remembersReleases: Bool { level >= Level.v050 }

    /// Repeating a claim request by id, without naming or following a guest, detaches the claim
    /// from its guest.
    package var untiesClaims: Bool { level >= Level.v050 }

    /// Snapshots store a refusal as its reason and the values that callers need, not as text.
    package var storesRefusalValues: Bool { level >= Level.v050 }

    /// NS records name only the hosts that have pipam, and a member can say that it is uninstalled.
    package var delegatesToMembers: Bool { level >= Level.v050 }

    /// Hosts report DHCP leases and advertised prefixes, and addresses expire with them. An
    /// unplugged NIC's addresses are removed from the guest's name. IPv6 addresses inherit the
    /// domain of the IPv4 address on the same interface inside the guest.
    package var endsAddresses: Bool { level >= Level.v050 }

    /// Hosts probe devices before a duplicate address is reported or cleared. A destroyed guest's
    /// MAC address can belong to a device, and only ARP replies count as evidence of proxy ARP.
    package var probesDevices: Bool { level >= Level.v050 }

    /// A copy of a guest on a bridge without an uplink takes neither its name nor its address.
    /// Hosts report where they hear devices.
    package var knowsUplinks: Bool { level >= Level.v050 }

    /// DNS providers without a list of zones get the domains of added networks, and every provider
    /// loses the records of a zone that goes with such a network.
    package var publishesAddedZones: Bool { level >= Level.v050 }

    /// When the names that a settings change would remove are counted, removals with another cause
    /// are left out. The brake does not hold changes that were approved.
    package var chargesOwnRemovals: Bool { level >= Level.v050 }

    /// No brake counts the removal or change of a record set that was written with a TSIG key.
    package var brakesNoKeys: Bool { level >= Level.v050 }

    /// Keys' ACME challenges are published beside the TXT records of other owners.
    package var sharesChallenges: Bool { level >= Level.v050 }

    /// In an SDN zone without DHCP, the IPAM entry of a guest that is gone blocks nothing.
    package var ignoresOrphanedSDNEntries: Bool { level >= Level.v050 }

    /// Hosts probe VMs for heard IPv6 addresses, track DHCPv6 leases, and let a prefix expire even
    /// if no other prefix replaces it.
    package var checksIPv6: Bool { level >= Level.v060 }

    /// Reports say which NICs are configured for DHCP, and which addresses a NIC had before it
    /// moved. No brake counts the loss of such an address.
    package var followsMoves: Bool { level >= Level.v060 }

    /// The brake of our own zones counts each guest once, forgets one that is seen again, and goes
    /// on holding while guests get their addresses back.
    package var remembersBrakedGuests: Bool { level >= Level.v060 }

    /// Entries can swap addresses in one edit, and an address that an entry has vacated is given to
    /// claims last. Editing an entry's record cannot move the entry to another device's address or
    /// a broadcast address. A new name in its PTR record is added, and does not rename the entry.
    package var guardsEntryMoves: Bool { level >= Level.v060 }

    /// If a user makes a claim, release or other change that cannot be undone, this is recorded on
    /// that user's last edit.
    package var notesLaterChanges: Bool { level >= Level.v060 }

    /// Commands can change networks that no command declared, including those of plain mappings. An
    /// edit keeps a pending change of the same network pending.
    package var amendsNetworks: Bool { level >= Level.v060 }

    /// The aliases of a destroyed guest are remembered for its successor.
    package var remembersAliases: Bool { level >= Level.v060 }

    /// A claim or other request that changes nothing does not block `undo` of the previous edit.
    package var undoSkipsNoOps: Bool { level >= Level.v070 }

    /// Each guest has a list of its names that the operator has given to something else.
    package var storesCededNames: Bool { level >= Level.v070 }

    /// The addresses that guests' MAC addresses use besides their own are recorded as devices are.
    package var keepsAddressesBehindGuests: Bool { level >= Level.v070 }

    /// A guest's recent history includes the IPv4 addresses that it has lost.
    package var remembersLostIPv4: Bool { level >= Level.v070 }

    /// Hosts probe a VM for the IPv6 addresses that its guest agent used to report. Such an
    /// address, or one from DHCPv6, is restored when the VM answers for it again.
    package var rechecksIPv6: Bool { level >= Level.v070 }

    /// The mark of a claim's address at an IPAM server records the description that pipam wrote.
    package var marksDescriptions: Bool { level >= Level.v070 }

    /// A member takes the new name of its host.
    package var renamesMembers: Bool { level >= Level.v080 }

    /// The operator can forget the guests of a host that has left both Proxmox and the cluster.
    package var forgetsFormerHosts: Bool { level >= Level.v080 }

    /// An imported serial becomes that of a signed zone at once, so the leader signs a later one.
    package var raisesSignedSerials: Bool { level >= Level.v080 }

    /// The leader's signatures come with the times until which resolvers may have earlier ones.
    package var storesCacheTimes: Bool { level >= Level.v080 }

    /// Secondaries get an unsigned zone only once it is known that they have no signed copy.
    package var guardsSignedCopies: Bool { level >= Level.v080 }

    /// The end of a reservation names who else has its address, see `EndedReservation`.
    package var remembersEndedReservations: Bool { level >= Level.v080 }

    /// A reverse zone in a provider's list stands for the provider's zones in it and around it too.
    package var nestsListedReverseZones: Bool { level >= Level.v080 }

    /// A sighting has the port that it came from, and stays when its MAC address gets another
    /// owner. It ends if its guest is asked for it, and does not answer.
    package var keepsSightings: Bool { level >= Level.v080 }

    /// Reports have the addresses that guests get at their next start, and say which addresses were
    /// announced.
    package var reportsNextAddresses: Bool { level >= Level.v080 }

    /// A template keeps no address from another guest.
    package var templatesYield: Bool { level >= Level.v080 }

    /// An address is a floating one also if it moved from a guest that was switched off.
    package var detectsTakeovers: Bool { level >= Level.v080 }

    /// Hosts report how their links pass frames on, and all of their addresses.
    package var tracesLinks: Bool { level >= Level.v080 }

    /// Undoing a zone's change also restores entries, PTR records, overrides of guests' names and
    /// records that wait for their zone, and leads no entry's name to another's address.
    package var undoesZoneChangesWhole: Bool { level >= Level.v080 }

    /// An entry's record keeps its TTL and comment under a new name, its second name moves with it,
    /// naming an address leaves a zone's own record there, and a new note adds no PTR record.
    package var keepsEntryRecords: Bool { level >= Level.v080 }

    /// A claim gets a destroyed guest's address only when no other is left.
    package var sparesDestroyedGuests: Bool { level >= Level.v090 }

    /// Reports have guests' notes only if the settings ask for them. Below this level, a leader of
    /// an earlier version would empty NetBox's comments for lack of them.
    package var withholdsNotes: Bool { level >= Level.v090 }

    /// The state remembers which update keys were removed, and which providers of a restored backup
    /// have not been connected again. Backups hold the settings file.
    package var tracksRestores: Bool { level >= Level.v090 }

    /// The state knows which copies at secondaries are its own, and what each secondary has.
    package var knowsOwnCopies: Bool { level >= Level.v090 }

    /// A classless reverse zone may have any label, such as "0-31", and not only one like "0/27".
    package var namesClasslessZones: Bool { level >= Level.v090 }

    /// An import of entries records its DHCP pools in the same edit.
    package var importsPools: Bool { level >= Level.v090 }

    /// A restore keeps a claim whose network spans several in which the backup has the same key,
    /// and a confirmed claim of the backup whose address is on offer to its key in another pool.
    package var restoresOverlappingClaims: Bool { level >= Level.v080 }

    /// No zone is added at a name that keeps a CNAME record.
    package var refusesAliasAtNewApex: Bool { level >= Level.v080 }
}
