// The codes, which go on in ProblemCode+Notices.swift. A new one needs a line in `all`;
// `make reference` then adds it to the documents.

extension ProblemCode {
    /// Every problem code, the most urgent first: what keeps DNS from answering, then what keeps it
    /// from changing.
    package static let all: [ProblemCode] = [
        agentStopped, nameServerDown, firewallBlocks, clockOff, memberCertificateEnded,
        zonesNotServed, noCluster,
        hostRemoved, hostRolledBack, logNotWritable, memberPortClosed, joinRefused, noQuorum,
        homeUnreachable, twoHomes, voterDead,
        removedHostBack, hostSplitOff, twoClusters, hostTooOld, upgradeUnfinished,
        memberStalled, workFailing, sharedSettingsUnusable, settingsNotInForce, providersDiffer,
        memberCertificateEnding, settingsWaiting, joinWaiting,
        zoneWithheld, zoneDisputed, zoneDiffersElsewhere, statesDiffer,
        configurationUnusable, apiNotConfigured, apiFailing, apiNotReadYet, tokenLacksPrivilege,
        apiCallFailed, proxmoxNoQuorum, proxmoxHostOffline, guestNotListed, guestTooLarge, noDomain,
        observerDown, pageUnusable, unitDown, backupMissing, nameServersUnreachable,
        sdnGatewayTaken, tlsCertificateUnusable,
        tlsCertificateDates, metricsDown, smartProxyDown, smartProxyFiles, secondaryBehind,
        secondaryHasSignedCopy, secondaryHasOtherCopy, updateRefused, signatureRefused,
        updateCovered,
        controlSocketDown, providerFailing, providerZoneBlocked, providerZoneUnapproved,
        providerBrake, providerZoneWarning, providerConflict, providerDrift, providerZoneLeft,
        providerAbandoned, providerNotBack,
        leaderProblem, zoneBrake, zoneNotSigned, keyWaitsForParent, dsMismatch,
        signaturesEnding, keysOnTooFewHosts, keysNotReadable, networkNotApplied, networkDrift,
        networkLimitExceeded, addressInUseTwice, tokenMissing, listeningFailed, publishingPaused,
        guestsNotRecorded,
        resolverFailing, secondaryLagging, firewallLimits, addressContested, guestsNotBack,
        addressUsedByDevice, tooManyDevices, guestAddressContradicted,
        guestAddressDoubted, guestAddressRefused, guestAddressSilent, guestDHCPUnanswered,
        guestAddressReused, guestPrefixEnded, networkUnmapped, networkSplit, guestNoAgent,
        guestAgentNotRunning, guestLocked, guestNoAddress, guestNoUsableName, guestNameTaken,
        guestAliasTaken, guestCopied, guestNameWithheld, memberSilent, siteAway, leaderSilent,
        versionsDiffer,
        twoHosts,
        caEnding, recordsLeftBehind, restartNeeded, dnstapUnread, pageNarrowed, apiCaution,
        providerUnused, providerLacksPermission, providerNameShared, providerDomainUnlisted,
        entryMoved, entrySplit, recordOutsideZones, recordTargetMissing, recordMalformed,
        addressTagRemoved, addressTagsFailing,
    ]
}

// MARK: - DNS

extension ProblemCode {
    package static let agentStopped = Self(
        "agent_stopped", .error, .agent, title: "Agent stopped",
        "No agent runs on this host.",
        remedies: "run `systemctl start pipam`", "`journalctl -u pipam` says why it stopped",
        see: "The agent is dead")
    package static let nameServerDown = Self(
        "name_server_down", .error, .nameServer, title: "Name server down",
        "The name server cannot listen.",
        remedies: "free the port, or correct nameserver.listen", see: "The port is taken")
    package static let firewallBlocks = Self(
        "firewall_blocks", .error, .network, title: "Firewall blocks a port",
        "Proxmox's firewall blocks a port of this host.",
        remedies: "run the pvesh commands that `pipamctl status` prints")
    package static let clockOff = Self(
        "clock_off", .error, .clock, title: "Clock is wrong",
        "The clock differs from the cluster's or Proxmox's.",
        remedies: "set the clocks by NTP", "`chronyc tracking` or timedatectl shows their state",
        see: "The clock is off")
}

// MARK: - The cluster

extension ProblemCode {
    package static let memberCertificateEnded = Self(
        "member_certificate_ended", .error, .cluster, title: "Member certificate expired",
        "This host's member certificate has expired.",
        remedies: "run `pipam enroll` as root", see: "A member certificate ends")
    package static let zonesNotServed = Self(
        "zones_not_served", .error, .cluster, title: "Outdated zones served",
        "The name server serves outdated zones.",
        remedies: "run `systemctl restart pipam`", see: "Hosts have different data")
    package static let noCluster = Self(
        "no_cluster", .error, .cluster, title: "No cluster yet",
        "This host belongs to no cluster yet.",
        remedies: "run `pipam enroll` as root",
        """
        outside Proxmox, run `pipamctl cluster join -` and paste what `pipamctl cluster token` \
        prints on a member
        """,
        see: "A host cannot join")
    package static let hostRemoved = Self(
        "host_removed", .error, .cluster, title: "This host was removed",
        "This host was removed from the cluster.",
        remedies: .joinAgain, see: "A host cannot join")
    package static let hostRolledBack = Self(
        "host_rolled_back", .error, .cluster, title: "Host was rolled back",
        "A member runs on an older copy of its disk, and is refused.",
        remedies: "run `pipam reset` on NAME", see: "A host cannot join")
    package static let logNotWritable = Self(
        "log_not_writable", .error, .cluster, title: "Log cannot be written",
        "The replicated log cannot be written.",
        remedies: "free space on the disk that holds data_dir",
        "if it has room, check dmesg for disk errors",
        see: "The disk is full")
    package static let memberPortClosed = Self(
        "member_port_closed", .error, .cluster, title: "Cluster port closed",
        "This host cannot listen for the other members.",
        remedies: "free the port, or correct cluster.listen")
    package static let joinRefused = Self(
        "join_refused", .error, .cluster, title: "Join refused",
        "The members do not let this host in.",
        remedies: "check the clocks, then run `pipam enroll` as root", see: "A host cannot join")
    package static let noQuorum = Self(
        "no_quorum", .error, .cluster, title: "No quorum",
        "No majority of the voters answers.",
        remedies: "`pipamctl cluster members --stale` lists the members", see: "No majority")
    package static let homeUnreachable = Self(
        "home_unreachable", .error, .cluster, title: "Home cannot be reached",
        "This site hears no leader at home. It answers DNS, and its changes wait.",
        remedies: "start the hosts of home, and check the link to them on TCP port 8553")
    package static let twoHomes = Self(
        "two_homes", .error, .cluster, title: "Two sites are home",
        "A site was recovered while its home was only out of reach, and both give out addresses.",
        remedies: "run `pipam reset` on the hosts of the site whose changes are to be put aside")
    package static let voterDead = Self(
        "voter_dead", .error, .cluster, title: "Voter does not answer",
        "A voter has not answered for 30 seconds.",
        remedies: "start it", "if it is gone for good, run `pipamctl cluster remove NAME`",
        see: "No majority")
    package static let removedHostBack = Self(
        "removed_host_back", .error, .cluster, title: "Removed host still runs",
        "A removed host still runs with its old data.",
        remedies: "run `systemctl stop pipam` on NAME",
        "to let it join again, run `pipam reset` there")
    package static let hostSplitOff = Self(
        "host_split_off", .error, .cluster, title: "Host was split off",
        "A host has left the Proxmox cluster, but has no pipam cluster of its own.",
        remedies: .part("NAME"))
    package static let twoClusters = Self(
        "two_clusters", .error, .cluster, title: "Two pipam clusters",
        "The hosts of one Proxmox cluster are in two pipam clusters.",
        remedies: "run `pipam reset` on the hosts whose state is to be put aside")
    package static let hostTooOld = Self(
        "host_too_old", .error, .cluster, title: "Joining host is too old",
        "A host cannot join, since its version of pipam is too old.",
        remedies: "upgrade the package on NAME", see: "A host cannot join")
    package static let upgradeUnfinished = Self(
        "upgrade_unfinished", .error, .cluster, title: "Upgrade is unfinished",
        "This host answers DNS queries, but takes no changes until every host is upgraded.",
        remedies: "upgrade the package on the other hosts",
        "if a host is gone for good, run `pipamctl cluster remove NAME`")
    package static let memberStalled = Self(
        "member_stalled", .error, .cluster, title: "Member makes no progress",
        "A member's replacement, change of vote or catching up has stood still for two minutes.",
        remedies: "run `pipamctl status` on NAME", see: "Work makes no progress")
    package static let workFailing = Self(
        "work_failing", .error, .agent, title: "Work makes no progress",
        "Something that the agent retries has been failing for two minutes.",
        remedies: "remove the cause that the message names", "pipam tries again by itself",
        see: "Work makes no progress")
    package static let sharedSettingsUnusable = Self(
        "shared_settings_unusable", .error, .settings, title: "Shared settings unusable",
        "The shared settings are unreadable or invalid.",
        remedies: "correct the file, and test it with `pipam check-config`",
        "if /etc/pve is not mounted, see `systemctl status pve-cluster`",
        see: "The shared settings cannot be seen")
    package static let settingsNotInForce = Self(
        "settings_not_in_force", .error, .settings, title: "Settings not in force",
        "The settings file has a change that is neither in force nor waiting for approval.",
        remedies: Remedy("see `pipamctl config diff`", "take that change out of the file"),
        "if you want it, run `pipamctl config apply`", see: "Settings wait")
    package static let providersDiffer = Self(
        "providers_differ", .error, .settings, title: "Provider settings differ",
        "A host's provider settings differ from the leader's, and would apply if it became leader.",
        remedies:
            "move these settings to /etc/pve/pipam/cluster.toml, or make them equal on all hosts")
    package static let memberCertificateEnding = Self(
        "member_certificate_ending", .error, .cluster, title: "Member certificate expires soon",
        "This host's member certificate expires within 14 days.",
        remedies: "run `pipam enroll` as root",
        see: "A member certificate ends")
    package static let settingsWaiting = Self(
        "settings_waiting", .error, .cluster, title: "Settings wait for approval",
        "New settings would remove names, and wait for approval.",
        remedies: Remedy(
            "see `pipamctl plan show`",
            "if it is right, run `pipamctl plan apply --provider settings`",
            "if not, run `pipamctl config withdraw`", action: .reviewPlan),
        see: "Settings wait")
    package static let joinWaiting = Self(
        "join_waiting", .error, .cluster, title: "Host waits to join",
        "A host wants to join under a member's name.",
        remedies: "if it was reinstalled, run `pipamctl cluster replace NAME`",
        see: "A host cannot join")
    package static let zoneWithheld = Self(
        "zone_withheld", .error, .zones, title: "Zone withheld",
        "This host's copy of a zone differs from the majority's.",
        remedies: "run `systemctl restart pipam`",
        "if it stays, run `pipamctl cluster leave`, and `pipamctl status` says how to join again",
        see: "A zone is withheld")
    package static let zoneDisputed = Self(
        "zone_disputed", .error, .zones, title: "Copies of a zone differ",
        "Copies of a zone differ, and none has a majority.",
        remedies: .compareCopies(of: "ZONE"), .leaveIfItStays, see: "A zone is withheld")
    package static let zoneDiffersElsewhere = Self(
        "zone_differs_elsewhere", .error, .zones, title: "Zone differs on another host",
        "Another host's copy of a zone differs from the majority's.",
        remedies: "run `pipamctl status` on that host", see: "A zone is withheld")
    package static let statesDiffer = Self(
        "states_differ", .error, .cluster, title: "Members' data differs",
        "Members have different data at the same log index.",
        remedies: .copyState(on: "NAME"), .reportDifference, see: "Hosts have different data")
}

// MARK: - Configuration and sources

extension ProblemCode {
    package static let configurationUnusable = Self(
        "configuration_unusable", .error, .configuration, title: "Configuration invalid",
        "The configuration file is invalid.",
        remedies: "correct the file, then run `systemctl reload pipam`")
    package static let apiNotConfigured = Self(
        "api_not_configured", .error, .configuration, title: "No Proxmox API set",
        "No Proxmox API is configured.",
        remedies: "run `pipamctl setup`, or write [proxmox] and [mapping], see pipam.toml(5)")
    package static let apiFailing = Self(
        "api_failing", .error, .proxmox, title: "Proxmox API fails",
        "Proxmox's API does not answer, or refuses.",
        remedies: "check `systemctl status pveproxy`", "pipam tries again by itself",
        see: "Guests are not read")
    package static let apiNotReadYet = Self(
        "api_not_read_yet", .error, .proxmox, title: "Guests not read yet",
        "The first poll of Proxmox has not finished.",
        remedies: "wait until the first poll has finished")
    package static let tokenLacksPrivilege = Self(
        "token_lacks_privilege", .error, .proxmox, title: "Token lacks a privilege",
        "The API token lacks a privilege.",
        remedies: "run `pipamctl setup`, or grant the privilege", see: "Guests are not read")
    package static let apiCallFailed = Self(
        "api_call_failed", .error, .proxmox, title: "Request to Proxmox failed",
        "A request to Proxmox failed or timed out.",
        remedies: Remedy(
            "pipam tries again by itself", "if it stays, see `journalctl -u pveproxy`"),
        see: "Guests are not read")
    package static let proxmoxNoQuorum = Self(
        "proxmox_no_quorum", .error, .proxmox, title: "Proxmox has no quorum",
        "Proxmox's own cluster has no quorum, so no guest is removed.",
        remedies: "start more of its hosts", "`pvecm status` shows them")
    package static let proxmoxHostOffline = Self(
        "proxmox_host_offline", .error, .proxmox, title: "Host offline",
        "A Proxmox host is offline or does not answer.",
        remedies: "start the host")
    package static let guestNotListed = Self(
        "guest_not_listed", .error, .proxmox, title: "Guest not listed",
        "Proxmox does not list a guest that may still exist.",
        remedies: "check that the token has VM.Audit on it")
    package static let guestTooLarge = Self(
        "guest_too_large", .error, .proxmox, title: "Guest's data too large",
        "A guest has more addresses or longer notes than pipam keeps.",
        remedies: "shorten its notes, or see why it has so many addresses")
    package static let noDomain = Self(
        "no_domain", .error, .guests, title: "No domain set",
        "No domain is set, so no guest has a name.",
        remedies: "run `pipamctl setup`")
    package static let observerDown = Self(
        "observer_down", .error, .host, title: "Observer down",
        "pipam-observer does not report this host's guests.",
        remedies: "run `systemctl restart pipam-observer`",
        "`journalctl -u pipam-observer` says why it stopped",
        see: "Guests are not read")
    package static let pageUnusable = Self(
        "page_unusable", .error, .agent, title: "Web page unusable",
        "The page's certificate or access list is missing or unusable.",
        remedies: "after correcting it, run `systemctl restart pipam pipam-web`")
    package static let unitDown = Self(
        "unit_down", .error, .agent, title: "Service stopped",
        "One of pipam's systemd units has stopped or failed.",
        remedies: "run `systemctl restart UNIT`", "`journalctl -u UNIT` says why it stopped")
    package static let backupMissing = Self(
        "backup_missing", .error, .agent, title: "No recent backup",
        "This host has run for three days without making a backup.",
        remedies: "run `systemctl start pipam-backup`",
        "`journalctl -u pipam-backup` says why it fails",
        "to do without backups, run `systemctl disable --now pipam-backup.timer`")
}

// MARK: - Servers of the agent

extension ProblemCode {
    package static let nameServersUnreachable = Self(
        "name_servers_unreachable", .error, .nameServers, title: "NS records lead nowhere",
        "The NS records point to an address where nothing answers.",
        remedies: "list the servers and their addresses in dns.name_servers")
    package static let sdnGatewayTaken = Self(
        "sdn_gateway_taken", .error, .nameServers, title: "SDN's DHCP blocked",
        "The name server blocks SDN's dnsmasq, so DHCP fails.",
        remedies: """
            take that address out of nameserver.listen, restart pipam, and apply the SDN \
            configuration again
            """
    )
    package static let tlsCertificateUnusable = Self(
        "tls_certificate_unusable", .error, .dnsOverTLS, title: "TLS certificate unusable",
        "The certificate or key for DNS over TLS is unusable.",
        remedies: "correct the files", "the agent reloads them",
        see: "The certificate for DNS over TLS")
    package static let tlsCertificateDates = Self(
        "tls_certificate_dates", .error, .dnsOverTLS, title: "TLS certificate needs renewal",
        "The certificate expires soon, has expired, or is not valid yet.",
        remedies: "renew its files", "the agent reloads them",
        see: "The certificate for DNS over TLS")
    package static let metricsDown = Self(
        "metrics_down", .error, .metrics, title: "Metrics down",
        "The metrics cannot be served.",
        remedies: "free the port, or correct metrics.listen")
    package static let smartProxyDown = Self(
        "smart_proxy_down", .error, .smartProxy, title: "Smart Proxy down",
        "The Smart Proxy does not listen.",
        remedies: "free the port, or correct smart_proxy.listen")
    package static let smartProxyFiles = Self(
        "smart_proxy_files", .error, .smartProxy, title: "Smart Proxy files unusable",
        "The Smart Proxy cannot use its certificates or write the DHCP server's files.",
        remedies: "correct the file", "the agent tries again by itself")
    package static let secondaryBehind = Self(
        "secondary_behind", .error, .secondaries, title: "Secondary is behind",
        "A secondary name server misses changes.",
        remedies: "start it, and let it accept NOTIFY from this host",
        "if this host refuses its transfers, correct what the message names")
    package static let secondaryHasSignedCopy = Self(
        "secondary_has_signed_copy", .error, .secondaries, title: "Secondary has a signed copy",
        "A secondary has a zone signed with keys that this cluster lacks, so it does not get it.",
        remedies: "restore the backup that has the zone's keys",
        "to replace the signed copy, run `pipamctl zone dnssec allow-unsigned ZONE`")
    package static let secondaryHasOtherCopy = Self(
        "secondary_has_other_copy", .error, .secondaries, title: "Secondary has another copy",
        "A secondary has a copy of a zone that this cluster did not make, so it does not get it.",
        remedies: "restore the backup that has the zone's records, or import the zone",
        "to replace the copy, run `pipamctl zone dnssec allow-unsigned ZONE`")
    package static let updateRefused = Self(
        "update_refused", .notice, .zones, title: "Update refused",
        "A host refused a signed dynamic update within the last hour.",
        remedies:
            "correct the client, or extend its key's rights with `pipamctl key set NAME --add`")
    package static let signatureRefused = Self(
        "signature_refused", .notice, .nameServer, title: "Signature refused",
        "Within the last hour, a request had a wrong TSIG key, secret, algorithm or time.",
        remedies: "if the sender is yours, give it the settings from `pipamctl key set NAME`")
    package static let updateCovered = Self(
        "update_covered", .notice, .zones, title: "Update not published",
        "A key wrote an address for a name, but your record or a guest has another there.",
        remedies: "remove one of the two with `pipamctl record remove`, or rename the guest")
    package static let controlSocketDown = Self(
        "control_socket_down", .error, .controlSocket, title: "Control socket down",
        "The control socket cannot be opened.",
        remedies: "check the path in control.socket")
}

// MARK: - Providers and zones

extension ProblemCode {
    package static let providerFailing = Self(
        "provider_failing", .error, .provider, title: "Provider fails",
        "A provider does not answer, or refuses.",
        remedies: "check that it runs", "pipam tries again by itself", see: "A provider refuses")
    package static let providerZoneBlocked = Self(
        "provider_zone_blocked", .error, .provider, title: "Zone cannot be written",
        "A zone at a provider cannot be written.", remedies: "`pipamctl plan show` says why",
        see: "A provider refuses")
    package static let providerZoneUnapproved = Self(
        "provider_zone_unapproved", .error, .provider, title: "Zone waits for approval",
        "A zone at a provider waits for its first approval.",
        remedies: Remedy(
            "see `pipamctl plan show`, then run `pipamctl plan apply`", action: .approve))
    package static let providerBrake = Self(
        "provider_brake", .error, .provider, title: "Brake holds at a provider",
        "The brake holds back changes at a provider.",
        remedies: .reviewBrake,
        see: "The brake holds")
    package static let providerZoneWarning = Self(
        "provider_zone_warning", .error, .provider, title: "Zone has a warning",
        "A zone at a provider has a warning.",
        remedies: "see `pipamctl plan show`")
    package static let providerConflict = Self(
        "provider_conflict", .error, .provider, title: "Conflict at a provider",
        "Somebody else's entry conflicts with pipam's.",
        remedies: "`pipamctl conflicts` lists every conflict", see: "Conflicts")
    package static let providerDrift = Self(
        "provider_drift", .error, .provider, title: "Entries changed at a provider",
        "Somebody else changed pipam's entries.",
        remedies: Remedy("see `pipamctl plan show`", "`pipam reconcile` corrects it"))
    package static let providerZoneLeft = Self(
        "provider_zone_left", .error, .provider, title: "Records left in a former zone",
        "A provider still has pipam's records of a domain or network that it no longer gets.",
        remedies: .cleanFormerZone("ZONE", at: "NAME"), .listFormerZone)
    package static let providerAbandoned = Self(
        "provider_abandoned", .error, .provider, title: "Records left at a provider",
        "A provider that is no longer configured still has pipam's records.",
        remedies: "run `pipam clean --provider NAME`, or add --forget to leave them")
    package static let providerNotBack = Self(
        "provider_not_back", .error, .provider, title: "Provider not connected again",
        "A provider of a restored backup is missing from this host's settings.",
        remedies: "run `pipamctl restore FILE --write-settings`",
        "to do without it, run `pipamctl provider remove NAME --keep-records`")
    package static let leaderProblem = Self(
        "leader_problem", .error, .cluster, title: "Problem on the leader",
        "The leader has a problem that this host's version does not know.",
        remedies: "run `pipamctl status` on the leader")
    package static let zoneBrake = Self(
        "zone_brake", .error, .brake, title: "Brake holds changes",
        "The brake holds back changes in pipam's own zones.",
        remedies: .reviewBrake,
        see: "The brake holds")
    package static let zoneNotSigned = Self(
        "zone_not_signed", .error, .signing, title: "Zone cannot be signed",
        "The leader cannot sign a zone.",
        remedies: "see `pipamctl zone dnssec status ZONE`", see: "Signatures end")
    package static let keyWaitsForParent = Self(
        "key_waits_for_parent", .error, .signing, title: "Key waits for its DS record",
        "A new key waits for its DS record in the parent zone.",
        remedies: """
            give the DS record to the parent zone, then run `pipamctl zone dnssec ds-seen ZONE TAG`
            """
    )
    package static let dsMismatch = Self(
        "ds_mismatch", .error, .signing, title: "DS record fits no key",
        "pipam serves a zone and its parent, whose DS records fit no key of the zone.",
        remedies: "remove them, and add the one that `pipamctl zone dnssec status ZONE` shows")
    package static let signaturesEnding = Self(
        "signatures_ending", .error, .signing, title: "Signatures not renewed",
        "A zone's signatures were not renewed in time.",
        remedies: "see `pipamctl cluster status`, then `pipamctl zone dnssec status ZONE`",
        see: "Signatures end")
    package static let keysOnTooFewHosts = Self(
        "keys_on_too_few_hosts", .error, .signing, title: "Keys on too few hosts",
        "Too few hosts can decrypt a zone's keys.",
        remedies: "start the other hosts", "`pipamctl cluster members` shows which are down")
    package static let keysNotReadable = Self(
        "keys_not_readable", .error, .signing, title: "Keys not readable",
        "This host cannot decrypt a zone's keys.",
        remedies: "wait a few seconds for another host to send the secret",
        "if it stays, run `systemctl restart pipam`"
    )
}

// MARK: - Networks

extension ProblemCode {
    package static let networkNotApplied = Self(
        "network_not_applied", .error, .network, title: "Network changes not applied",
        "A host has pending network changes in Proxmox.",
        remedies:
            "open the host's System > Network in Proxmox, and click Apply Configuration or Revert")
    package static let networkDrift = Self(
        "network_drift", .error, .network, title: "NIC not connected as set",
        "A guest's NIC is not connected as configured.",
        remedies: "`pipamctl topology` lists the differences")
    package static let networkLimitExceeded = Self(
        "network_limit_exceeded", .error, .network, title: "Too many subnets or addresses",
        "SDN has more vnets or subnets than pipam reads, or a host has more addresses.",
        remedies: "give their gateways and ranges with `pipamctl network set`, then mute it")
    package static let addressInUseTwice = Self(
        "address_in_use_twice", .error, .network, title: "Address in use twice",
        "A running guest has another guest's or a host's address.",
        remedies: "give one of them another address", "`pipamctl topology` shows both")
    package static let tokenMissing = Self(
        "token_missing", .error, .network, title: "No API token",
        "pipam has no API token to query guest agents.",
        remedies: "run `pipamctl setup`")
    package static let listeningFailed = Self(
        "listening_failed", .error, .network, title: "Listening failed",
        "This host cannot listen on a VM's port or a bridge.",
        remedies: Remedy(
            "pipam-observer needs CAP_NET_RAW, AF_PACKET and a file descriptor for each port",
            "see `systemctl cat pipam-observer`"))
    package static let publishingPaused = Self(
        "publishing_paused", .error, .publishing, title: "Publishing paused",
        "Somebody paused writing to providers.",
        remedies: "run `pipamctl publish resume`")
    package static let guestsNotRecorded = Self(
        "guests_not_recorded", .error, .state, title: "Guests not recorded",
        "The cluster did not accept this host's report of guests.",
        remedies: "start the hosts that are down", "`pipamctl cluster status` shows them",
        see: "No majority")
}
