import ClusterState
import Control
import ControlServing
import Inventory
import Monitor
import Problems
import StateStorage
import Zones

/// Sets guests' names and addresses, and hides, moves and forgets guests.
struct GuestEditOperations: Sendable {
    let editor: Editor

    var routes: [Route] {
        [
            Route(GuestAPI.set, set),
            Route(GuestAPI.unset, unset),
            Route(GuestAPI.hide, hide),
            Route(GuestAPI.unhide, unhide),
            Route(GuestAPI.move, move),
            Route(GuestAPI.forget, forget),
        ]
    }

    func set(_ request: GuestSetRequest) async throws(ControlError) -> EditAnswer {
        try await editor.run(editor.store.withSite(request), plan: Self.planSet)
    }

    private static func planSet(_ request: GuestSetRequest, _ state: ReplicatedState)
        throws(ControlError) -> PlannedEdit<EditAnswer>
    {
        guard
            (request.name ?? request.link) != nil || !(request.aliases + request.addresses).isEmpty
        else {
            throw .invalid("no change was given", remedy: "give a name, an alias or an address")
        }
        let entry = try state.editableGuest(request.id)
        var new = entry.guest.overrides
        if let name = request.name {
            try ControlError.refusePlaceholder(name, as: "name")
            new.name = LiteralWords.isNone(name) ? nil : try GivenName.checked(name)
        }
        try LiteralWords.refuse(
            request.aliases, as: "alias", clearing: clearing("--alias", request))
        if let link = request.link { new.link = try WebLink.checked(link) }
        for alias in request.aliases {
            let text = try GivenName.checked(alias: alias)
            if !new.aliases.contains(text) { new.aliases.append(text) }
        }
        new.addresses = try addresses(of: entry, after: request, in: state)
        return try plan(entry, to: new, replaces: request.replace, in: state)
    }

    private static func addresses(
        of entry: GuestEntry, after request: GuestSetRequest, in state: ReplicatedState
    ) throws(ControlError) -> [GuestOverrides.Address] {
        let present = entry.guest.overrides.addresses
        var addresses: [GuestOverrides.Address] = []
        for text in request.addresses {
            guard text != "none" else {
                throw .invalid(
                    "\"none\" is not an IP address",
                    remedy: "to remove those that are set, " + clearing("--address", request))
            }
            let kept = present.first {
                request.hasAllAddresses && $0.address.address == IPAddress(text)
                    && (request.interface ?? $0.interface) == $0.interface
            }
            let address =
                if let kept { kept } else {
                    try state.assignment(text, on: request.interface, of: entry.reported)
                }
            if !addresses.contains(address) { addresses.append(address) }
        }
        guard !request.hasAllAddresses else { return addresses }
        let families = Set(addresses.map(\.address.address.family))
        return present.filter { !families.contains($0.address.address.family) } + addresses
    }

    /// How to take away what `guest set` has set with an option.
    private static func clearing(_ option: String, _ request: GuestSetRequest) -> String {
        commandAdvice(
            onPage: "press Remove on the guest's page",
            "run pipamctl guest unset \(request.id) \(option)")
    }

    func unset(_ request: GuestUnsetRequest) async throws(ControlError) -> EditAnswer {
        try await editor.run(editor.store.withSite(request), plan: Self.planUnset)
    }

    private static func planUnset(_ request: GuestUnsetRequest, _ state: ReplicatedState)
        throws(ControlError) -> PlannedEdit<EditAnswer>
    {
        let entry = try state.editableGuest(request.id)
        var new = entry.guest.overrides
        let isAll =
            !request.name && !request.addresses && !request.aliases && request.onlyAliases.isEmpty
            && !request.link
        if isAll || request.link { new.link = nil }
        if isAll || request.name { new.name = nil }
        if isAll || request.addresses { new.addresses = [] }
        if isAll || request.aliases { new.aliases = [] }
        // An alias may be given as it was set, or as it is published.
        let published = state.assignedNames(of: entry)
        for alias in request.onlyAliases {
            let texts =
                [alias.lowercased()] + published.filter { $0.name == DomainName(alias) }.map(\.text)
            guard entry.guest.overrides.aliases.contains(where: texts.contains) else {
                throw .notFound(
                    "no alias \(alias) is set for guest \(request.id)",
                    remedy: commandHint(
                        "pipamctl guest show \(request.id) says where each name is from"))
            }
            new.aliases.removeAll(where: texts.contains)
        }
        return try plan(
            entry, to: new, replaces: false, in: state)
    }

    private static func plan(
        _ entry: GuestEntry, to new: GuestOverrides, replaces: Bool, in state: ReplicatedState
    ) throws(ControlError) -> PlannedEdit<EditAnswer> {
        let id = entry.guest.id
        let edit = GuestEdit(id, from: entry.guest.overrides, to: new, replaces: replaces)
        return try PlannedEdit(.guest(edit), in: state) {
            $0.warnings = $1.warnings(aboutOverridesOf: id)
        }.about("guest \(id)", fingerprint: entry.fingerprint)
    }

    func hide(_ request: GuestHideRequest) async throws(ControlError)
        -> GuestHideAnswer
    {
        try await editor.run(editor.store.withSite(request)) {
            request, state throws(ControlError) in
            try Self.plan(request, isHidden: true, state)
        }
    }

    func unhide(_ request: GuestHideRequest) async throws(ControlError)
        -> GuestHideAnswer
    {
        try await editor.run(editor.store.withSite(request)) {
            request, state throws(ControlError) in
            try Self.plan(request, isHidden: false, state)
        }
    }

    private static func plan(_ request: GuestHideRequest, isHidden: Bool, _ state: ReplicatedState)
        throws(ControlError) -> PlannedEdit<GuestHideAnswer>
    {
        let vmid = request.id
        let comment = request.comment ?? ""
        guard let id = state.guest(numbered: vmid)?.guest.id else {
            throw .notFound(
                "no guest \(vmid) is known",
                remedy: commandHint("pipamctl guest list shows the guests and their VMIDs"))
        }
        let isSo = state.guests[id]?.hiding?.comment == (isHidden ? comment : nil)
        let hiding = GuestHiding(id, isHidden: isHidden, comment: comment)
        let before = names(of: id, in: state)
        var edit = PlannedEdit(command: isSo ? nil : .hideGuest(hiding)) { result, state in
            GuestHideAnswer(
                index: result.index, vmid: vmid, isHidden: isHidden,
                names: isHidden ? before : names(of: id, in: state))
        }.about("guest \(id)", fingerprint: state.guests[id]?.fingerprint ?? 0)
        guard isHidden else { return edit }
        let former = before.compactMap { DomainName($0) }
        edit.warnings = { $0.guests[id]?.keyWarnings(formerNames: former, in: $0.zones) ?? [] }
        return edit
    }

    private static func names(of id: GuestID, in state: ReplicatedState) -> [String] {
        Set((state.publicationStatus(of: id)?.published ?? []).map(\.name)).sorted()
            .map(\.description)
    }

    func move(_ request: GuestMoveRequest) async throws(ControlError) -> EditAnswer {
        var request = try await editor.store.withSite(request)
        request.toSite = try await editor.store.site(named: request.toSite).key
        return try await editor.run(request, plan: Self.planMove)
    }

    private static func planMove(_ request: GuestMoveRequest, _ state: ReplicatedState)
        throws(ControlError) -> PlannedEdit<EditAnswer>
    {
        let vmid = VMID(request.toVMID, at: SiteID(key: request.toSite))
        let target = try state.editableGuest(vmid).guest
        guard let move = state.move(from: request.id, to: target) else {
            throw request.id == vmid
                ? .invalid("guest \(vmid) cannot take its own place", remedy: "name two guests")
                : .notFound(
                    "no guest \(request.id) is known, nor anything that a destroyed one has left",
                    remedy: commandHint("pipamctl guest list shows the guests and their VMIDs"))
        }
        guard !state.isFromStranger(move) else {
            throw .conflict(
                "guest \(request.id) runs, and has another name and MAC address than \(vmid)",
                remedy: "if that is the one that you mean, stop it first")
        }
        return try PlannedEdit(.move(move), in: state) {
            $0.warnings = $1.warnings(aboutOverridesOf: target.id)
        }
    }

    func forget(_ request: ForgetRequest) async throws(ControlError) -> EditAnswer {
        var request = request
        request.site = try await editor.store.site(named: request.site).key
        return try await editor.run(request, plan: Self.planForget)
    }

    private static func planForget(_ request: ForgetRequest, _ state: ReplicatedState)
        throws(ControlError) -> PlannedEdit<EditAnswer>
    {
        let site = SiteID(key: request.site)
        if let host = request.host.map({ HostID($0, usual: site) }) {
            return try PlannedEdit(.forget(guests(ofFormer: host, request.vmid, state)), in: state)
        }
        let vmid = request.vmid.map { VMID($0, at: site) }
        let missing = state.guests.filter { $1.isMissing && (vmid ?? $0.vmid) == $0.vmid }
        if let vmid, missing.isEmpty {
            throw .notFound(
                "pipam does not wait for a guest \(vmid)",
                remedy: """
                    pipamctl guest list shows the guests that are still missing after a restore
                    """)
        }
        return try PlannedEdit(
            .forget(missing.keys.sorted()), in: state)
    }

    /// The guests of a host that is gone, or the one with this VMID.
    private static func guests(ofFormer host: HostID, _ number: UInt32?, _ state: ReplicatedState)
        throws(ControlError) -> [GuestID]
    {
        guard state.member(on: host) == nil else {
            throw .conflict(
                "\(host) is still a member of the pipam cluster",
                remedy: "if it is gone for good, run pipamctl cluster remove \(host) first")
        }
        let ids = state.guests.filter {
            $1.guest.host == host && (number ?? $0.vmid.number) == $0.vmid.number
        }.keys
        guard !ids.isEmpty else {
            throw .notFound(
                "pipam knows no such guest of a host \(host)",
                remedy: "pipamctl guest list shows the guests and their hosts")
        }
        guard ids.allSatisfy(state.isForgettable) else {
            throw .conflict(
                "\(host) is still a host of the Proxmox cluster",
                remedy: "delete it there, run pipamctl collect, and try again")
        }
        return ids.sorted()
    }
}

extension ReplicatedState {
    fileprivate func editableGuest(_ vmid: VMID) throws(ControlError) -> GuestEntry {
        guard let entry = guest(numbered: vmid), entry.goneAtSeconds == nil || entry.isMissing
        else {
            throw .notFound(
                "no guest \(vmid) is known",
                remedy: commandHint("pipamctl guest list shows the guests and their VMIDs"))
        }
        return entry
    }

    /// Throws for the network or broadcast address of a prefix that hosts or guests show.
    func refuseEdge(_ scoped: ScopedAddress) throws(ControlError) {
        guard let prefix = networks.observedNetwork(withBoundary: scoped) else { return }
        let address = scoped.address
        let wider = (0..<prefix.prefixLength).last { length in
            InterfaceAddress(address, prefixLength: length)?.isEdge == false
        }
        let kind = address == prefix.network ? "network" : "broadcast"
        throw .invalid(
            "\(address) is the \(kind) address of \(prefix)",
            remedy: "choose another address; if its network is another, give the prefix length "
                + "too, as in \(address)/\(wider ?? address.bitWidth)")
    }

    /// Parses an address to set for a guest, and finds its prefix length and interface.
    fileprivate func assignment(
        _ text: String, on key: String?, of guest: Guest
    ) throws(ControlError) -> GuestOverrides.Address {
        let (address, length) = try IPAddress.checked(text)
        let own = guest.interfaces.filter { !$0.isOtherNIC && (key ?? $0.key) == $0.key }
        let networks = networks.all().filter {
            $0.network.prefix.contains(address) && $0.network.prefix.fitsOneLink
        }
        let fitting =
            own.first { $0.addresses.contains { $0.address.network.contains(address) } }
            ?? own.first { interface in
                let port = KnownNetwork.Port(bridge: interface.bridge ?? "", vlan: interface.vlan)
                return networks.contains { $0.ports.contains(port) }
            }
        guard let interface = fitting ?? own.first else {
            throw .invalid(
                "guest \(guest.id.vmid) has no network interface \(key ?? "in Proxmox")",
                remedy: commandHint("pipamctl guest show \(guest.id.vmid) lists its interfaces"))
        }
        let around = networks.filter { $0.network.routingDomain == interface.routingDomain }
        let known = around.authoritativeForPrefix.narrowest?.network.prefix.prefixLength
        let usual = address.family.usualPrefixLength
        if length == nil { try refuseEdge(ScopedAddress(address, in: interface.routingDomain)) }
        // A length that was only guessed rules no address out.
        let lengths: [Int] = [length ?? known ?? usual, address.bitWidth]
        let choices = lengths.compactMap { InterfaceAddress(address, prefixLength: $0) }
        guard let prefixed = choices.first(where: { !$0.isEdge }) else {
            preconditionFailure("a network of one address has no edge: \(address)")
        }
        return GuestOverrides.Address(prefixed, on: interface.key)
    }

    /// Warnings about a guest's overrides that are not published, or whose addresses conflict.
    fileprivate func warnings(aboutOverridesOf id: GuestID) -> [String] {
        guard let entry = guests[id], let status = publicationStatus(of: id) else { return [] }
        let set = entry.guest.overrides
        let addresses = entry.usedAddresses.filter { used in
            set.addresses.contains { $0.address.address == used.address }
        }
        let subjects = Set(
            set.aliases + [set.name ?? "", "guest"]
                + addresses.map { "\(publishedAddress(for: $0))" }
                + assignedNames(of: entry).map(\.name.description))
        let findings = status.findings.filter { subjects.contains($0.subject) && !set.isEmpty }
        let conflicts = addresses.sorted().compactMap(addressTable.conflict)
        let unpublished: [String] = findings.map {
            ($0.subject == "guest" ? "guest \(id.vmid)" : $0.subject)
                + " is not published: \($0.reason)"
        }
        return unpublished + aliasesLost(to: entry)
            + conflicts.map { conflict in
                let others =
                    conflict.guests.filter { $0.guest != id } + [conflict.other].compactMap(\.self)
                return
                    "\(conflict.address) also \(others.first?.phrase ?? "belongs to somebody else")"
            }
    }

    /// Warns of the guests that gave their name to this one, and whose aliases led to that name.
    private func aliasesLost(to holder: GuestEntry) -> [String] {
        let rivals = Set(assignedNames(of: holder).flatMap { zones.guests(claiming: $0.name) })
        return rivals.subtracting([holder.guest.id]).sorted().compactMap { id in
            guard guests[id]?.guest.overrides.aliases.isEmpty == false,
                let ceded = CededNameAnswer(missingName(of: id), of: id, in: self)
            else { return nil }
            return "the aliases of \(label(of: [id])) are not answered while it has no name"
                + commandHint("; \(ceded.offer(to: id.vmid))")
        }
    }
}
