/// The rules that derive zones from guests and from what the operator gives. They are numbered by
/// level. All members of a cluster use the same level, and it rises only when every member knows
/// the next one, so that different versions of the program derive the same zones.
///
/// Code that derives something asks this type for a single rule, and compares no levels itself. A
/// new command needs no rule: it declares its level in `Command.Body.level`.
package struct DerivationRules: Hashable, Sendable {
    /// The levels that this program knows. A new cluster begins at that of its founder.
    package static let knownLevels: ClosedRange<UInt32> = 1...7
    /// The rules of the highest level that this program knows.
    package static let latest = DerivationRules(level: knownLevels.upperBound)
    /// The last rules without `derivesNames` and `believesEvidence`.
    package static let levelTwo = DerivationRules(level: 2)

    package let level: UInt32

    /// The rules of one level, which must be in `knownLevels`.
    package init(level: UInt32) {
        self.level = level
    }

    // MARK: What the levels change

    /// Of several guests that claim a name or an address, a running one gets it before a stopped
    /// one, and that before a destroyed one. An address is given only to a guest that also has the
    /// name under which it would be published.
    package var awardsTogether: Bool { level >= 2 }
    /// A guest's recent past is kept for a while: its name in Proxmox, that it ran, what it
    /// claimed, and which addresses moved to it from other guests.
    package var remembersGuests: Bool { level >= 2 }
    /// A /128 IPv6 address beside one with a shorter prefix counts as a lease of DHCPv6, unless it
    /// was seen to move between guests.
    package var believesLeases: Bool { level >= 2 }
    /// Tags are compared without regard to letter case, as Proxmox does.
    package var foldsTags: Bool { level >= 2 }
    /// The settings may choose guests by tag and pool.
    package var selectsGuests: Bool { level >= 2 }
    /// A guest has names for `AddressLimit.count` addresses at most.
    package var limitsAddresses: Bool { level >= 2 }
    /// Reverse zones may cover all unique local addresses.
    package var servesUniqueLocal: Bool { level >= 2 }
    /// If zones are also written to providers and the settings name no name server, our own zones
    /// name the hosts, with their addresses. At level 1 they name a placeholder without an address.
    package var namesHostsBesideProviders: Bool { level >= 2 }
    /// The brake neither holds nor counts changes that follow from a running guest seen with a new
    /// address.
    package var believesSightings: Bool { level >= 2 }
    /// Where one zone lies inside another, each has its own static records: the outer one keeps the
    /// delegation, with DS records and glue.
    package var separatesZones: Bool { level >= 2 }

    /// A name may have both records of a guest and static records of other types.
    package var sharesNames: Bool { level >= 2 }

    /// The operator cannot add a zone for the root.
    package var refusesRootZone: Bool { level >= 2 }

    /// What an import, addition or removal of a zone changed is kept, so that it can be undone.
    package var keepsZoneChanges: Bool { level >= 2 }

    /// The SOA record of a static zone may have a TTL of its own.
    package var keepsAuthorityTTL: Bool { level >= 2 }

    /// Guests are written to IPAM servers.
    package var tracksPendingGuests: Bool { level >= 2 }

    /// Hosts report their links, how guests' interfaces are attached to them, and the addresses of
    /// guests in their neighbour tables.
    package var keepsAttachments: Bool { level >= 2 }

    /// Commands name their author, and guests can be hidden.
    package var keepsHistory: Bool { level >= 2 }

    /// A provider may get only part of the zones, and translated addresses.
    package var givesViews: Bool { level >= 2 }

    /// Addresses and records can be made for hosts that Foreman provisions.
    package var provisionsHosts: Bool { level >= 2 }

    /// IPAM servers may choose the addresses that are claimed.
    package var allocatesOutside: Bool { level >= 2 }

    /// The first configuration may remove hosts' names from the default zone without approval.
    package var letsFirstZoneGo: Bool { level >= 2 }

    /// A static zone may have an expiry time, when it is removed with its records.
    package var endsZones: Bool { level >= 2 }

    /// Addresses that can no longer be seen give way to those in the guest's configuration.
    package var yieldsSightings: Bool { level >= 3 }

    /// A NIC with the MAC address of a netN counts whatever it is called, and a NIC that Proxmox
    /// does not know may count too.
    package var believesEvidence: Bool { level >= 3 }

    /// An IPv6 address that the guest generated counts as soon as it is the oldest of its prefix.
    package var detectsLastingAddresses: Bool { level >= 3 }

    /// Enables further naming rules: a name is derived from a dotted one outside the zones, the
    /// name in Proxmox replaces a host name that is refused or in use, a full name prefers mapped
    /// addresses, and an alias may be a wildcard.
    package var derivesNames: Bool { level >= 3 }

    /// The brake counts guests and not record sets, and lets renamed and destroyed guests pass.
    package var brakesGuests: Bool { level >= 3 }

    /// Foreman's records do not count as names that other settings would remove.
    package var keepsProvisionedNames: Bool { level >= 3 }

    /// The state's time goes back if the voters' clocks were ahead and are right again.
    package var turnsClockBack: Bool { level >= 3 }

    /// A zone change that undid another one is marked as an undo.
    package var marksUndoing: Bool { level >= 3 }

    /// An address that a guest lost stays at IPAM servers for the grace time.
    package var awaitsAddresses: Bool { level >= 3 }

    /// Claims avoid every use in the address table but those of destroyed guests, and may follow a
    /// guest or belong to a user. Networks can be declared. A guest does not get the reverse name
    /// of an address that is claimed for another MAC address.
    package var sharesAddressTable: Bool { level >= 3 }

    /// Hosts report the addresses that they find in the traffic on VMs' bridge ports.
    package var hearsGuests: Bool { level >= 3 }

    /// A guest that cannot have the name or the primary MAC address in its notes is published as
    /// if it had not asked for it.
    package var ignoresRefusedGuestSettings: Bool { level >= 4 }

    /// An address that moved between running guests, which each keep another one in its network,
    /// is a floating one, whatever its prefix.
    package var detectsFloatingAddresses: Bool { level >= 4 }

    /// Reports have the addresses that their host chose, and nothing is added to them. What is
    /// heard may replace what another source said earlier, and a lease takes an address from a
    /// guest that does not run.
    package var weighsEvidence: Bool { level >= 4 }

    /// A claim can say which guest it is for, have an id, and take over its guest's address. It
    /// outlasts changes of its network's prefix, and keeps its place after it expires.
    package var tiesClaimsToGuests: Bool { level >= 4 }

    /// No claim gets the network address or the broadcast address of a network that lies inside its
    /// own.
    package var sparesInnerEdges: Bool { level >= 4 }

    /// A claim for any address keeps out of declared networks that lie inside its own.
    package var sparesInnerNetworks: Bool { level >= 4 }

    /// Guests of a restored backup keep what they have while Proxmox does not have them yet.
    package var awaitsRestoredGuests: Bool { level >= 4 }

    /// The subnets of Proxmox's SDN and the entries of its IPAM are kept, and a network has the
    /// routing domain of its bridge and VLAN.
    package var knowsSDN: Bool { level >= 4 }

    /// The settings may give a name to all guests of a network, say which IPv6 addresses get the
    /// names of IPv4 ones, and have VMs named by their host names.
    package var hasNamingOptions: Bool { level >= 4 }

    /// Devices other than guests are recorded, and their addresses are not given to claims.
    package var keepsDevices: Bool { level >= 4 }

    /// The operator can set guests' names and addresses, keep entries for other addresses, and undo
    /// recent changes.
    package var acceptsEdits: Bool { level >= 4 }

    /// Networks can be added by command, beside those of the settings file.
    package var addsNetworks: Bool { level >= 4 }

    /// TSIG keys can be added, and can write records by dynamic updates (RFC 2136).
    package var acceptsUpdates: Bool { level >= 4 }

    /// A key's secret can be replaced, and the time of its last successful update is kept.
    package var maintainsKeys: Bool { level >= 5 }

    /// Edits of entries and keys name what they were planned against. Changes of keys and waiting
    /// changes can be undone, and so can several changes of one thing in a row.
    package var unifiesEdits: Bool { level >= 5 }

    /// A key's records have the time of their last write. The operator can remove them, and give a
    /// key the leases of a zone file. A lease can end at a name where others have addresses,
    /// and begin beside the operator's TXT record.
    package var managesLeases: Bool { level >= 5 }

    /// A key for dnsweaver can be given the names with hashes at which that keeps its state.
    package var grantsHashLabels: Bool { level >= 5 }

    /// Entries have aliases, follow edits of their records and their network's domain, and share
    /// their name with the guest that they were made for.
    package var keepsEntriesWhole: Bool { level >= 5 }

    /// The operator can mute problems.
    package var mutesProblems: Bool { level >= 5 }

    /// Hosts whose network has no domain keep theirs when another one is added.
    package var keepsHostDomain: Bool { level >= 5 }

    /// The address of a released claim goes to others before that of an expired one.
    package var remembersReleases: Bool { level >= 5 }

    /// A request with an id that names no guest and follows none makes its claim one for no guest.
    package var untiesClaims: Bool { level >= 5 }

    /// Snapshots keep the reason of a refusal and the values that callers decide by, and no text.
    package var storesRefusalValues: Bool { level >= 5 }

    /// NS records name only the hosts that have pipam, and a member can say that it is uninstalled.
    package var delegatesToMembers: Bool { level >= 5 }

    /// Hosts report leases and advertised prefixes, and addresses end with them. An unplugged NIC
    /// leaves the name, and IPv6 follows IPv4 on each interface inside the guest.
    package var endsAddresses: Bool { level >= 5 }

    /// Hosts ask devices before a duplicate is told or ended. A destroyed guest's MAC address can
    /// be a device's, and only replies make a MAC address a proxy's.
    package var asksDevices: Bool { level >= 5 }

    /// A copy of a guest on a bridge without an uplink takes neither its name nor its address.
    /// Hosts report where they hear devices.
    package var knowsUplinks: Bool { level >= 5 }

    /// DNS providers without a list of zones get the domains of added networks, and every provider
    /// loses the records of a zone that goes with such a network.
    package var publishesAddedZones: Bool { level >= 5 }

    /// A change of settings is charged only with the names that it removes itself, and the brake
    /// does not hold what was approved.
    package var chargesOwnRemovals: Bool { level >= 5 }

    /// No brake counts the removal or change of a key's record set.
    package var brakesNoKeys: Bool { level >= 5 }

    /// Keys' ACME challenges are published beside the TXT records of other owners.
    package var sharesChallenges: Bool { level >= 5 }

    /// In an SDN zone without DHCP, the IPAM entry of a guest that is gone blocks nothing.
    package var ignoresOrphanedSDNEntries: Bool { level >= 5 }

    /// Hosts ask VMs for heard IPv6 addresses, follow DHCPv6 leases, and let a prefix run out
    /// without a successor.
    package var checksIPv6: Bool { level >= 6 }

    /// Reports say which NICs are configured for DHCP, and which addresses a NIC had before it
    /// moved. No brake counts the loss of such an address.
    package var followsMoves: Bool { level >= 6 }

    /// The brake of our own zones counts each guest once, forgets one that is seen again, and goes
    /// on holding while guests get their addresses back.
    package var remembersBrakedGuests: Bool { level >= 6 }

    /// Entries can trade addresses in one edit, and claims take last the address that one has left.
    /// No entry follows its record onto another device or a broadcast address, and a new name in
    /// its PTR record comes beside the old one.
    package var guardsEntryMoves: Bool { level >= 6 }

    /// A person's last edit notes their later claim, release or other change without an undo.
    package var notesLaterChanges: Bool { level >= 6 }

    /// Commands change networks that no command has declared, also those of plain mappings. An
    /// edit leaves a change of the same network waiting.
    package var amendsNetworks: Bool { level >= 6 }

    /// The aliases of a destroyed guest are remembered for its successor.
    package var remembersAliases: Bool { level >= 6 }

    /// A claim or other request that changes nothing does not keep `undo` from the edit before it.
    package var overlooksRepetitions: Bool { level >= 7 }

    /// Each guest has a list of its names that the operator has given to something else.
    package var storesCededNames: Bool { level >= 7 }

    /// The addresses that guests' MAC addresses use besides their own are recorded as devices are.
    package var keepsAddressesBehindGuests: Bool { level >= 7 }

    /// A guest's past has the IPv4 addresses that it has lost.
    package var remembersLostIPv4: Bool { level >= 7 }

    /// Hosts ask a VM for the IPv6 addresses that a former guest agent has reported. Such an
    /// address, or one from DHCPv6, returns when the VM answers for it again.
    package var rechecksIPv6: Bool { level >= 7 }

    /// The mark of a claim's address at an IPAM server records the description that pipam wrote.
    package var marksDescriptions: Bool { level >= 7 }
}
