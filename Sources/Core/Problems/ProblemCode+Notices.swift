// MARK: - Notices

extension ProblemCode {
    package static let resolverFailing = Self(
        "resolver_failing", .notice, .network, title: "Names fail at your resolver",
        "A watched resolver no longer gives the names of a zone.",
        remedies: Remedy(
            "run `pipamctl resolver check --server ADDRESS`, which names the cause",
            action: .configureResolver(recipe: nil)))
    package static let secondaryLagging = Self(
        "secondary_lagging", .notice, .secondaries, title: "Secondary serves an old zone",
        "A secondary name server keeps serving an older serial.",
        remedies: "look in its log why it does not transfer the zone")
    package static let firewallLimits = Self(
        "firewall_limits", .notice, .network, title: "Firewall limits a port",
        "Proxmox's firewall opens a port to others, but not to your resolver or network.",
        remedies: "run the pvesh commands that `pipamctl status` prints")
    package static let addressContested = Self(
        "address_contested", .notice, .guests, title: "Address contested",
        "A running guest's address is reserved, or is also a stopped or isolated guest's.",
        remedies: "give one of them another address before both use it")
    package static let guestsNotBack = Self(
        "guests_not_back", .notice, .guests, title: "Guests not back",
        "Guests in the restored backup are missing in Proxmox.",
        remedies: "restore them in Proxmox",
        Remedy(
            "for those that will not come back, run `pipamctl guest forget`", action: .forgetMissing
        ))
    package static let addressUsedByDevice = Self(
        "address_used_by_device", .notice, .network, title: "Address used by a device",
        "A device uses the address of a running guest, a host, a claim or another device.",
        remedies: "give one of the two another address")
    package static let tooManyDevices = Self(
        "too_many_devices", .notice, .network, title: "Too many devices",
        "An ARP flood or proxy ARP keeps devices from being recorded.",
        remedies: "stop the sender, or turn off proxy ARP at the router")
    package static let guestAddressContradicted = Self(
        "guest_address_contradicted", .notice, .guests, title: "Has another address than you set",
        "A running guest's address differs from the one you set.",
        remedies: "run `pipamctl guest unset VMID --address`, or correct the address in the guest")
    package static let guestAddressDoubted = Self(
        "guest_address_doubted", .notice, .guests, title: "Heard with another address",
        """
        For a minute, a VM has used only an address other than its published one. Or it uses two, \
        and its traffic does not show which is its own.
        """,
        remedies: Remedy(
            "if it still has the published address, ping that",
            "if not, install the QEMU guest agent in it"), see: "A name is not answered")
    package static let guestAddressRefused = Self(
        "guest_address_refused", .notice, .guests, title: "Address does not count",
        "A VM uses an address that pipam rejects, such as another guest's.",
        remedies: "`pipamctl guest show VMID` says why, and what to do",
        see: "A name is not answered")
    package static let guestAddressSilent = Self(
        "guest_address_silent", .notice, .guests, title: "Address not in use",
        "A running VM does not use its published address, or has let its lease run out.",
        remedies: "check the network settings inside the VM", "if it has the address, ping that")
    package static let guestDHCPUnanswered = Self(
        "guest_dhcp_unanswered", .notice, .guests, title: "No DHCP answer",
        "A guest asks for a lease, and no DHCP server answers.",
        remedies: "check the NIC's bridge and VLAN, and that the DHCP server has a free address")
    package static let guestAddressReused = Self(
        "guest_address_reused", .notice, .guests, title: "Name leads to another device",
        "The name of a stopped guest leads to another device.",
        remedies:
            "start the guest, so that it gets another lease, or run `pipamctl guest hide VMID`")
    package static let guestPrefixEnded = Self(
        "guest_prefix_ended", .notice, .guests, title: "IPv6 prefix ended",
        "A guest is configured with an IPv6 address whose prefix has ended.",
        remedies: "give it an address in the present prefix, or let it use SLAAC")
    package static let networkUnmapped = Self(
        "network_unmapped", .notice, .guests, title: "No domain",
        "Running guests have no name or no A record, since their network has no domain.",
        remedies: "run `pipamctl network set PREFIX` with --domain DOMAIN or --no-names",
        see: "A name is not answered")
    package static let networkSplit = Self(
        "network_split", .notice, .network, title: "Two domains on one network",
        "Guests have their A records in one domain, and their AAAA records in another.",
        remedies: "give both prefixes the same domain, with `pipamctl network set`")
    package static let guestNoAgent = Self(
        "guest_no_agent", .notice, .guests, title: "No guest agent",
        "A running VM has no guest agent, and so no name.",
        remedies: .installGuestAgent(in: "VMID"), see: "A name is not answered")
    package static let guestAgentNotRunning = Self(
        "guest_agent_not_running", .notice, .guests, title: "Guest agent not running",
        "A running VM has no name, since its guest agent does not answer.",
        remedies: "install and start qemu-guest-agent in it", see: "A name is not answered")
    package static let guestLocked = Self(
        "guest_locked", .notice, .guests, title: "Locked by Proxmox",
        "A running guest has no name while Proxmox has it locked.",
        remedies: "if no task runs for it, run `qm unlock VMID` or `pct unlock VMID`",
        see: "A name is not answered")
    package static let guestNoAddress = Self(
        "guest_no_address", .notice, .guests, title: "No address known",
        "A running guest has no name or no A record, since its address is unknown.",
        remedies: Remedy("wait if it is starting", "otherwise check its network settings"),
        see: "A name is not answered")
    package static let guestNoUsableName = Self(
        "guest_no_usable_name", .notice, .guests, title: "No usable name",
        "A running guest's name cannot be used in DNS.",
        remedies: "rename it in Proxmox, with letters, digits and hyphens",
        see: "A name is not answered")
    package static let guestNameTaken = Self(
        "guest_name_taken", .notice, .guests, title: "Name or address taken",
        "Another guest or your own record has this guest's name or address.",
        remedies: "rename one of the two, or give it another address", see: "A name is not answered"
    )
    package static let guestAliasTaken = Self(
        "guest_alias_taken", .notice, .guests, title: "Alias taken",
        "Another guest or your own record has an alias that you set for this guest.",
        remedies: "run `pipamctl guest unset VMID --alias ALIAS`, or take the name from the other")
    package static let guestCopied = Self(
        "guest_copied", .notice, .guests, title: "Copy of another guest",
        "A running guest has the name and MAC address of an earlier one, as after a restore.",
        remedies: "if it takes that guest's place, run `pipamctl guest move 100 104`",
        "if it is only a test, mute this")
    package static let guestNameWithheld = Self(
        "guest_name_withheld", .notice, .guests, title: "Name withheld",
        "A running guest has no name for another reason.",
        remedies: "`pipamctl guest show VMID` says why", see: "A name is not answered")
    package static let memberSilent = Self(
        "member_silent", .notice, .cluster, title: "Member does not answer",
        "A member without a vote does not answer.",
        remedies: "start it", "if it is gone for good, run `pipamctl cluster remove NAME`")
    package static let siteAway = Self(
        "site_away", .notice, .cluster, title: "Site does not answer",
        "No host of a site answers. Its guests keep their names and addresses.",
        remedies: "if it is off on purpose, run `pipamctl problem mute site_away NAME`",
        "if it is gone for good, run `pipamctl site remove NAME`")
    package static let leaderSilent = Self(
        "leader_silent", .notice, .cluster, title: "Leader does not answer",
        "The leader did not report its problems in time.",
        remedies: "run `pipamctl status` on the leader")
    package static let versionsDiffer = Self(
        "versions_differ", .notice, .cluster, title: "Versions differ",
        "The members run different versions, so newer features wait.",
        remedies: "upgrade the rest of the hosts")
    package static let twoHosts = Self(
        "two_hosts", .notice, .cluster, title: "Only two hosts",
        "With two members, nothing can be changed if one crashes.",
        remedies:
            "add a witness on any third computer, see /usr/share/doc/pipam/operating/cluster.md",
        "a QDevice does not count"
    )
    package static let caEnding = Self(
        "ca_ending", .notice, .cluster, title: "Cluster's CA expires",
        "The CA that issues the member certificates expires within a year.",
        remedies: "run `pipam enroll --rotate-ca` as root on one host",
        see: "A member certificate ends")
    package static let recordsLeftBehind = Self(
        "records_left_behind", .notice, .cluster, title: "Records left behind",
        "This host had records of your own before it joined its Proxmox cluster.",
        remedies: "import those that you need, then delete the file that lists them")
    package static let restartNeeded = Self(
        "restart_needed", .notice, .configuration, title: "Restart needed",
        "The configuration has a change that takes effect only with a restart.",
        remedies: "run `systemctl restart pipam`")
    package static let dnstapUnread = Self(
        "dnstap_unread", .notice, .nameServer, title: "dnstap is not read",
        "For two minutes, dnstap has had no reader, or one that misses messages.",
        remedies: "start the program that reads dnstap, or unset nameserver.dnstap")
    package static let pageNarrowed = Self(
        "page_narrowed", .notice, .agent, title: "Page reaches fewer clients",
        "The page follows Proxmox's LISTEN_IP or access list, so some clients may not reach it.",
        remedies: "check that your browsers and scripts reach the page",
        "to decide it yourself, set web.listen or web.proxmox_access_list")
    package static let apiCaution = Self(
        "api_caution", .notice, .proxmox, title: "Check a Proxmox setting",
        "A Proxmox setting works, but may not be what you want.",
        remedies: "check the setting", "`man pipam.toml` describes it")
    package static let providerUnused = Self(
        "provider_unused", .notice, .configuration, title: "Provider not used",
        "The configuration asks for NetBox, but lacks its URL or token.",
        remedies: "add what is missing, or take NetBox out of [ipam]")
    package static let providerLacksPermission = Self(
        "provider_lacks_permission", .notice, .provider, title: "Token lacks permissions",
        "The token for an IPAM server lacks view permissions.",
        remedies: "grant these permissions to the token's user")
    package static let providerNameShared = Self(
        "provider_name_shared", .notice, .provider, title: "Name may lead to two machines",
        "A guest's address record stands beside somebody else's, which has another address.",
        remedies: "rename the guest, or delete the other record at the provider")
    package static let providerDomainUnlisted = Self(
        "provider_domain_unlisted", .notice, .provider, title: "Provider does not get a domain",
        "A provider's list of zones leaves out a domain that guests have names in.",
        remedies: .listDomain("DOMAIN", at: "powerdns"),
        "otherwise mute this")
}

// MARK: - Entries and own records

extension ProblemCode {
    package static let entryMoved = Self(
        "entry_moved", .notice, .network, title: "Device has moved",
        "A named device was seen at another address, or its whole network has moved.",
        remedies: "run `pipamctl address set ADDRESS --address NEW`")
    package static let entrySplit = Self(
        "entry_split", .notice, .network, title: "Name and address apart",
        "An entry or a PTR record of yours is at an address that its name does not lead to.",
        remedies: "move the entry, or remove the PTR record, as `pipamctl status` says")
    package static let recordOutsideZones = Self(
        "record_outside_zones", .notice, .network, title: "Record outside the zones",
        "A record of yours is in none of the zones, so DNS does not answer with it.",
        remedies: "rename its entry, remove it, or add its zone")
    package static let recordTargetMissing = Self(
        "record_target_missing", .notice, .zones, title: "Record leads nowhere",
        "An alias, or a CNAME, MX or SRV record of yours, leads nowhere in pipam's zones.",
        remedies: "change it with `pipamctl record set`, or remove it")
    package static let recordMalformed = Self(
        "record_malformed", .notice, .zones, title: "Record is malformed",
        "A stored record is malformed, so BIND drops every transfer of its zone.",
        remedies: "remove it with `pipamctl record remove`, and add it with correct data")
}

// MARK: - Address tags

extension ProblemCode {
    package static let addressTagRemoved = Self(
        "address_tag_removed", .notice, .guests, title: "Address tag keeps being removed",
        "Something removed a guest's address tag twice in a week, so pipam no longer writes it.",
        remedies: "give Terraform ignore_changes = [tags], then add the tag once by hand")
    package static let addressTagsFailing = Self(
        "address_tags_failing", .notice, .host, title: "Address tags not written",
        "This host cannot write the address tags of its guests.",
        remedies: Remedy("see `journalctl -u pipam-tags`", "pipam keeps trying"))
}
