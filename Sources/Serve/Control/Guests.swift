package import Inventory

/// The operations on guests.
/// - Group: guests
package enum GuestAPI {
    /// List the guests.
    /// - ID: listGuests
    /// - Example: {name: web1, network: 10.0.0.0/24, tag: web, pool: shop}
    package static let list = ControlOperation<GuestQuery, GuestListAnswer>(
        .get("/v1/guests", reading: .stale, remote: .readOnly), defaults: .init(),
        fields: [
            Field("name", \.name, .lookup(255)), Field("address_tags", \.showsAddressTags, .flag),
            Field("limit", \.limit, .number(1...1_000_000)),
        ] + GuestQuery.filterFields)

    /// Get one guest with all its names and addresses.
    /// - ID: getGuest
    /// - Example: {vmid: 101}
    package static let show = ControlOperation<GuestLookup, GuestAnswer>(
        .get("/v1/guests/{vmid}", reading: .stale, remote: .readOnly, membersMayAsk: true),
        defaults: .init(0),
        fields: [Field("vmid", \.vmid, .number).required(), Field("site", \.site, .site)])

    /// Get the named guests as Ansible's inventory.
    ///
    /// The groups are all, one for each state such as running, tag_TAG and pool_POOL, and with
    /// several sites site_SITE. Other characters than letters and digits become underscores.
    /// - ID: getInventory
    /// - Example: {tag: web, pool: shop}
    package static let inventory = ControlOperation<GuestChoice, AnsibleInventory>(
        .get("/v1/inventory", reading: .stale, remote: .readOnly), defaults: .init(),
        fields: choice)

    /// List the running named guests for Prometheus's http_sd_configs.
    /// - ID: listTargets
    /// - Example: {port: 9100, tag: web, pool: shop}
    package static let targets = ControlOperation<GuestChoice, [PrometheusTarget]>(
        .get("/v1/targets", reading: .stale, remote: .readOnly), defaults: .init(),
        fields: [
            Field("port", \.port, .number(1...65_535)).required(
                remedy: "give that of the exporter: ?port=9100")
        ] + choice)

    /// Read all guests from the cluster now.
    /// - ID: collect
    /// - Group: agent
    package static let collect = ControlOperation<Void, CollectAnswer>(
        .post("/v1/collect", membersMayAsk: true))

    /// Set a guest's name, aliases or addresses.
    ///
    /// What is set needs no trust, and goes before the guest's notes and every source. The status
    /// is 409 if somebody else has a name or address, unless `replace` is true.
    /// - ID: setGuest
    /// - Example: {vmid: 101, name: series}
    package static let set = ControlOperation<GuestSetRequest, EditAnswer>(
        .post("/v1/guests/{vmid}/set", remote: .changing), defaults: .init(),
        fields: [
            Field("vmid", \.vmid, .number).required(), Field("site", \.site, .site),
            Field("name", \.name, .name),
            Field("aliases", \.aliases, .names(64, length: 255)),
            Field("addresses", \.addresses, .texts(64, length: 255)),
            Field("only_these_addresses", \.hasAllAddresses, .flag),
            Field("interface", \.interface, .text(255)),
            Field("link", \.link, .phrase(WebLink.limitOctets)),
            Field("replace", \.replace, .flag),
            Field("dry_run", \.dryRun, .flag),
            Field("seen", \.seen, .number),
        ])

    /// Take away what was set for a guest.
    /// - ID: unsetGuest
    /// - Example: {vmid: 101}
    package static let unset = ControlOperation<GuestUnsetRequest, EditAnswer>(
        .post("/v1/guests/{vmid}/unset", remote: .changing), defaults: .init(),
        fields: [
            Field("vmid", \.vmid, .number).required(), Field("site", \.site, .site),
            Field("name", \.name, .flag),
            Field("addresses", \.addresses, .flag),
            Field("aliases", \.aliases, .flag),
            Field("link", \.link, .flag),
            Field("only_aliases", \.onlyAliases, .names(64, length: 255)),
            Field("dry_run", \.dryRun, .flag),
            Field("seen", \.seen, .number),
        ])

    /// Stop publishing a guest.
    /// - ID: hideGuest
    /// - Example: {vmid: 101}
    package static let hide = ControlOperation<GuestHideRequest, GuestHideAnswer>(
        .post("/v1/guests/{vmid}/hide", remote: .changing), defaults: .init(vmid: 0),
        fields: [
            Field("vmid", \.vmid, .number).required(), Field("site", \.site, .site),
            Field("dry_run", \.dryRun, .flag),
            Field("seen", \.seen, .number),
            Field("comment", \.comment, .phrase(RecordAddRequest.maximumCommentOctets)),
        ])

    /// Publish a hidden guest again.
    /// - ID: unhideGuest
    /// - Request: GuestUnhideRequest
    /// - Example: {vmid: 101}
    package static let unhide = ControlOperation<GuestHideRequest, GuestHideAnswer>(
        .post("/v1/guests/{vmid}/unhide", remote: .changing), defaults: .init(vmid: 0),
        fields: [
            Field("vmid", \.vmid, .number).required(), Field("site", \.site, .site),
            Field("dry_run", \.dryRun, .flag),
            Field("seen", \.seen, .number),
        ])

    /// Let a guest take the place of another one, which may be stopped or destroyed.
    ///
    /// It gets that guest's names, edits and claims, and its objects at IPAM servers.
    /// - ID: moveGuest
    /// - Example: {vmid: 101, to_vmid: 104}
    package static let move = ControlOperation<GuestMoveRequest, EditAnswer>(
        .post("/v1/guests/{vmid}/move", remote: .changing), defaults: .init(vmid: 0, to: 0),
        fields: [
            Field("vmid", \.vmid, .number).required(), Field("site", \.site, .site),
            Field("to_vmid", \.toVMID, .number).required(), Field("to_site", \.toSite, .site),
            Field("dry_run", \.dryRun, .flag), Field("seen", \.seen, .number),
        ])

    /// Give up guests that are not back after a restore, or whose host is gone.
    /// - ID: forgetGuests
    package static let forget = ControlOperation<ForgetRequest, EditAnswer>(
        .post("/v1/missing-guests/forget", remote: .changing), defaults: .init(),
        fields: [
            Field("vmid", \.vmid, .number), Field("site", \.site, .site),
            Field("dry_run", \.dryRun, .flag),
            Field("seen", \.seen, .number), Field("host", \.host, .text(255)),
        ])

    private static let choice: [Field<GuestChoice>] = [
        Field("tag", \.tag, .text(255)),
        Field("pool", \.pool, .text(255)),
        Field("site", \.site, .site),
        Field("unnamed", \.includesUnnamed, .flag),
    ]
}

/// Selects guests for Ansible's inventory or Prometheus's targets; a missing field selects all.
package struct GuestChoice: Hashable, Sendable {
    /// Only guests with this tag in Proxmox.
    package var tag: String?
    /// Only guests in this pool, or in one below it.
    package var pool: String?
    /// Only guests of this site.
    package var site: String?
    /// Also guests that have an address and no name in DNS, under their names in Proxmox or as
    /// guest_VMID. Hidden and ignored guests are never listed.
    package var includesUnnamed = false
    /// The port of the guests' exporter, for Prometheus's targets.
    package var port: UInt16 = 0
}

/// Selects the guest of `GET /v1/guests/{vmid}`.
package struct GuestLookup: GuestRequest, Hashable, Sendable {
    /// The guest's number in Proxmox.
    package var vmid: UInt32
    /// The guest's site; missing for that of the host which answers.
    package var site: String?

    package init(_ guest: VMID) {
        vmid = guest.number
        site = guest.site.key
    }
}

/// The body of `POST /v1/guests/{vmid}/set`. What it does not name stays as it is.
package struct GuestSetRequest: GuestRequest, ConditionalRequest, Hashable {
    /// The guest's number in Proxmox.
    package var vmid: UInt32 = 0
    /// The guest's site; missing for that of the host which answers.
    package var site: String?
    /// The guest's DNS name, with or without domain; "none" removes the one that is set.
    package var name: String?
    /// Aliases to add to those already set; each may begin with "*.".
    package var aliases: [String] = []
    /// Addresses that replace those set for the same family; each may have a prefix length.
    package var addresses: [String] = []
    /// Whether `addresses` replace those of both families. One that is set already then keeps its
    /// interface and prefix length, unless the request gives others.
    package var hasAllAddresses = false
    /// The interface of the addresses, such as "net1"; missing for the one in their network.
    package var interface: String?
    /// An http or https URL, or a port, for the page to open; empty for none.
    package var link: String?
    /// Reassign names and addresses even if others have them.
    package var replace = false
    package var dryRun = false
    package var seen: Fingerprint?

    package init() {}
}

/// The body of `POST /v1/guests/{vmid}/unset`. If it names nothing, everything is unset.
package struct GuestUnsetRequest: GuestRequest, ConditionalRequest, Hashable {
    /// The guest's number in Proxmox.
    package var vmid: UInt32 = 0
    /// The guest's site; missing for that of the host which answers.
    package var site: String?
    /// Unset the name.
    package var name = false
    /// Unset the addresses.
    package var addresses = false
    /// Unset the link.
    package var link = false
    /// Whether to unset all aliases.
    package var aliases = false
    /// Unset these aliases.
    package var onlyAliases: [String] = []
    package var dryRun = false
    package var seen: Fingerprint?

    package init() {}
}

/// The request of `POST /v1/guests/{vmid}/hide` and `.../unhide`. Only `hide` sends `comment`.
package struct GuestHideRequest: GuestRequest, ConditionalRequest, Hashable {
    /// The guest's number in Proxmox.
    package var vmid: UInt32
    /// The guest's site; missing for that of the host which answers.
    package var site: String?
    /// The reason, at most 200 bytes in UTF-8.
    package var comment: String?
    package var dryRun = false
    package var seen: Fingerprint?

    package init(vmid: VMID, comment: String? = nil) {
        self.vmid = vmid.number
        site = vmid.site.key
        self.comment = comment
    }
}

/// The request of `POST /v1/guests/{vmid}/move`.
package struct GuestMoveRequest: GuestRequest, ConditionalRequest, Hashable {
    /// The number in Proxmox of the guest that gives its place up.
    package var vmid: UInt32
    /// Its site; missing for that of the host which answers.
    package var site: String?
    /// The number of the guest that takes the place.
    package var toVMID: UInt32
    /// That guest's site; missing for that of the host which answers.
    package var toSite: String?
    package var dryRun = false
    package var seen: Fingerprint?

    package init(vmid: VMID, to target: VMID) {
        self.vmid = vmid.number
        site = vmid.site.key
        toVMID = target.number
        toSite = target.site.key
    }
}

/// The body of `POST /v1/missing-guests/forget`.
package struct ForgetRequest: ConditionalRequest, Hashable {
    /// The guest to forget; `nil` for all that are still missing after a restore.
    package var vmid: UInt32?
    /// The guest's site; missing for that of the host which answers.
    package var site: String?
    /// Forget the guests of this host instead, which has left both Proxmox and pipam.
    package var host: String?
    package var dryRun: Bool
    package var seen: Fingerprint?

    package init(vmid: VMID? = nil, host: String? = nil, dryRun: Bool = false) {
        self.host = host
        self.vmid = vmid?.number
        site = vmid?.site.key
        self.dryRun = dryRun
    }
}

/// Selects guests for a list.
package struct GuestQuery: FilteredQuery {
    /// Only guests with this name in Proxmox, and those that claim it in DNS. If there are none,
    /// those that have it as a name or alias without the domain.
    package var name: String?
    /// Also list the address tags that each guest would get.
    package var showsAddressTags = false
    /// Only so many guests, those with the lowest VMIDs.
    package var limit: Int?
    package var filter = ListFilter()

    package init(name: String? = nil) { self.name = name }
}
