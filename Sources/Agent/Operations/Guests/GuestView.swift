import ClusterState
import Control
import Inventory
import Monitor
import Planning
import Records
import StateStorage
import Zones

/// Builds the answer about one guest.
struct GuestView {
    let entry: GuestEntry
    let status: ReplicatedState.PublicationStatus
    let state: ReplicatedState
    let providers: RecordView
    let nowSeconds: UInt64
    let problem: ReportedProblem?

    private var guest: Guest { entry.guest }

    var answer: GuestAnswer {
        var answer = GuestAnswer(
            index: state.index, vmid: guest.id.vmid, type: guest.kind.rawValue,
            node: guest.node, status: guest.runState.rawValue, name: guest.name,
            hostName: guest.hostName,
            isTemplate: guest.isTemplate, isGone: entry.goneAtSeconds != nil, pool: guest.pool,
            tags: guest.tags, virtualCPUs: guest.virtualCPUs, memoryBytes: guest.memoryBytes,
            diskBytes: guest.diskBytes,
            interfaces: interfaces, names: names, addresses: addresses,
            duplicates: duplicates.isEmpty ? nil : duplicates,
            problem: problem)
        let notes = state.manualEntries(of: guest.id).map(\.note).filter { !$0.isEmpty }
        answer.note = notes.isEmpty ? nil : notes.joined(separator: "; ")
        answer.link = state.webLink(of: guest)
        answer.fingerprint = entry.fingerprint
        answer.cededName = CededNameAnswer(
            state.missingName(of: guest.id), of: guest.id, in: state)
        let set = guest.overrides
        guard !set.isEmpty else { return answer }
        answer.overrides = GuestOverridesAnswer(
            name: set.name, aliases: set.aliases,
            addresses: set.addresses.map(\.address.address.description))
        answer.overrides?.link = set.link
        return answer
    }

    private var interfaces: [GuestAnswer.Interface] {
        let drifts = guest.networkDrift(on: state.links[guest.host])
        var validator = HeardAddressValidator(state)
        return guest.interfaces.map { interface in
            var shown = GuestAnswer.Interface(
                interface, drift: drifts.first { $0.interface == interface.key }?.drift)
            let heard = interface.heard.map { heard in
                GuestAnswer.Heard(
                    heard, on: interface,
                    objection: validator.rejection(of: heard, on: interface, of: guest))
            }
            shown.heard = heard.isEmpty ? nil : heard
            shown.question = interface.arpResult.map(GuestAnswer.Question.init)
            return shown
        }
    }

    private var duplicates: [TopologyAnswer.Duplicate] {
        state.duplicateAddresses.filter { duplicate in
            duplicate.holders.contains { $0.guest == guest.id }
        }.map { TopologyAnswer.Duplicate($0, in: state) }
    }

    // MARK: Names

    private var names: [GuestAnswer.Item] {
        let published = Set(status.published.map(\.name))
        let items = published.sorted().map(publishedName) + heldNames(without: published)
        let addresses = Set(addressItems.map(\.text))
        // Findings about anything but an address are listed with the names.
        let refused = status.findings.filter { !addresses.contains($0.subject) }.map { finding in
            GuestAnswer.Item(
                value: finding.subject, origin: origin(ofFinding: finding.subject),
                isPublished: false, reason: finding.reason.textForCaller)
        }
        return items + AliasIndex(state).records(leadingTo: status.published).map(alias) + refused
    }

    /// A CNAME record of the operator's or Foreman's that leads to the guest.
    private func alias(_ name: DomainName) -> GuestAnswer.Item {
        let key = RecordSetKey(owner: name, type: .cname)
        let set = state.zones.set(key)
        let note = state.staticNote(of: key)
        return GuestAnswer.Item(
            value: name.description,
            origin: note == nil ? "Foreman's CNAME record" : "your own CNAME record",
            since: note?.seconds, ageSeconds: note.map { nowSeconds - min($0.seconds, nowSeconds) },
            isPublished: set != nil, reason: set == nil ? "it is in none of pipam's zones" : nil,
            zone: state.zones.apex(of: name)?.description, records: set?.shown ?? [],
            providers: providers.states(of: key))
    }

    private func publishedName(_ name: DomainName) -> GuestAnswer.Item {
        let claims = status.published.filter { $0.name == name }
        let since = entry.nameStamps[name]?.seconds
        return item(
            name.description, origin: claims.first.map(origin) ?? "", since: since,
            claims: claims)
    }

    /// The guest's former names whose records the brake (the guard against mass changes) still
    /// holds.
    private func heldNames(without published: Set<DomainName>) -> [GuestAnswer.Item] {
        entry.nameStamps.keys.filter { !published.contains($0) }.sorted().compactMap { name in
            let keys = [RecordType.a, .aaaa, .cname].map { RecordSetKey(owner: name, type: $0) }
            guard let apex = state.zones.apex(of: name), let brake = state.zones.brakes[apex],
                keys.contains(where: { brake.held[$0] != nil })
            else { return nil }
            let sets = keys.compactMap { state.zones.set($0) }
            let since = entry.nameStamps[name]?.seconds
            return GuestAnswer.Item(
                value: name.description, origin: hostOrigin(name), since: since,
                ageSeconds: since.map { nowSeconds - min($0, nowSeconds) },
                isPublished: !sets.isEmpty,
                reason: "the brake keeps it as it was: \(brake.reason?.description ?? "")"
                    + commandHint("; see pipamctl plan show"),
                zone: apex.description,
                records: sets.flatMap(\.shown), providers: providers.states(ofAll: keys))
        }
    }

    private func origin(of claim: Publication.Claim) -> String {
        let assigned = guest.overrides.isEmpty ? [] : state.assignedNames(of: entry)
        if assigned.contains(where: { $0.name == claim.name }) {
            return GuestAddress.Origin.assigned.sentence
        }
        switch claim {
        case .alias: return "an alias in the notes"
        case .service(let name, _):
            return state.settings.naming.isServiceRecord(name)
                ? "the service_record of its network" : "a service in the notes"
        case .host(let name, _, _, _): return hostOrigin(name)
        }
    }

    /// Where the guest's host name comes from, as a phrase for the user.
    private func hostOrigin(_ name: DomainName) -> String {
        if case .success(let given)? = guest.settings.name.map(GivenName.read), given.gives(name) {
            return "the name in the notes"
        }
        if case .success(let given)? = guest.hostName.map(GivenName.read), given.gives(name),
            given == .full(name) || guest.name == nil
        {
            return "the guest's own host name"
        }
        let reported = guest.hostName.flatMap { HostLabel($0.prefix { $0 != "." }) }
        if state.settings.naming.rules(at: guest.id.site).usesHostNames,
            reported?.text != guest.name?.asciiLowercased,
            let reported, GivenName.label(reported).gives(name)
        {
            return "the guest's own host name"
        }
        return "the name in Proxmox"
    }

    private func origin(ofFinding subject: String) -> String {
        switch subject {
        case "guest": "the guest as a whole"
        case "notes": "the notes in Proxmox"
        default: "a requested name"
        }
    }

    // MARK: Addresses

    private struct AddressItem {
        let text: String
        let scoped: ScopedAddress
        let interface: GuestInterface
        let found: GuestAddress
    }

    /// The guest's addresses as they are published, after the operator's translations.
    private var addressItems: [AddressItem] {
        guest.interfaces.flatMap { interface in
            interface.addresses.map { found in
                let address = state.settings.naming.selection.published(for: found.address.address)
                let scoped = ScopedAddress(address, in: interface.routingDomain)
                return AddressItem(
                    text: scoped.description, scoped: scoped, interface: interface, found: found)
            }
        }
    }

    private var addresses: [GuestAnswer.Item] {
        var seen: Set<String> = []
        return addressItems.filter { seen.insert($0.text).inserted }.map { address in
            let claims = status.published.filter { $0.address == address.scoped }
            let finding = status.findings.first { $0.subject == address.text }
            return item(
                address.text, origin: address.found.origin.sentence,
                interface: address.interface.key,
                since: entry.addressStamps[address.scoped]?.seconds, claims: claims,
                reason: finding?.reason.textForCaller)
        } + endedAddresses
    }

    /// The addresses that the guest no longer has. Those that were only seen in traffic and have a
    /// successor are left out, since each night may bring a new one.
    private var endedAddresses: [GuestAnswer.Item] {
        guest.interfaces.flatMap { interface in
            interface.ended.filter { ended in
                let kinds = interface.addresses.map { AddressKind(of: $0.address.address) }
                return ended.found.origin != .heard
                    || !kinds.contains(AddressKind(of: ended.found.address.address))
            }.map { ended in
                item(
                    "\(ScopedAddress(ended.found.address.address, in: interface.routingDomain))",
                    origin: ended.found.origin.sentence, interface: interface.key, since: nil,
                    claims: [], reason: "\(ended.cause)")
            }
        }
    }

    // MARK: Names and addresses

    private func item(
        _ value: String, origin: String, interface: String? = nil, since: UInt64?,
        claims: [Publication.Claim], reason: String? = nil
    ) -> GuestAnswer.Item {
        let records = OutputReport.GuestLine.records(claims, in: state.zones)
        let keys = records.map(\.key)
        let isPublished = !records.isEmpty
        return GuestAnswer.Item(
            value: value, origin: origin, interface: interface, since: since,
            ageSeconds: since.map { nowSeconds - min($0, nowSeconds) }, isPublished: isPublished,
            reason: isPublished ? nil : reason ?? guestReason,
            zone: keys.first.flatMap { state.zones.apex(of: $0.owner)?.description },
            records: records.map {
                GuestAnswer.Record(name: $0.name, type: $0.type, ttl: $0.ttl, data: $0.data)
            }, providers: providers.states(ofAll: keys))
    }

    /// Why nothing of the guest is published.
    private var guestReason: String {
        status.findings.first { $0.subject == "guest" }?.reason.textForCaller
            ?? "no name points to it"
    }
}

extension RecordSet {
    fileprivate var shown: [GuestAnswer.Record] {
        presentations.map {
            .init(name: "\(key.owner)", type: "\(key.type)", ttl: ttlSeconds, data: $0)
        }
    }
}

extension GivenName {
    /// Whether the given name equals `name`, or its first label.
    fileprivate func gives(_ name: DomainName) -> Bool {
        switch self {
        case .full(let full): full == name
        case .label(let label): name.parent.flatMap(label.name) == name
        }
    }
}

extension GuestAnswer.Interface {
    fileprivate init(_ interface: GuestInterface, drift: NetworkDrift?) {
        let attachment = interface.attachment
        let trunks = attachment?.trunkTexts ?? []
        let uplinks = attachment?.uplinks ?? []
        self.init(
            key: interface.key, name: interface.guestName, mac: interface.mac?.description,
            bridge: interface.bridge, vlan: interface.vlan.map { Int($0.number) },
            routingDomain: interface.routingDomain.name, path: attachment?.path,
            uplinks: uplinks.isEmpty ? nil : uplinks, trunks: trunks.isEmpty ? nil : trunks,
            drift: drift?.description)
        lostReplies = attachment?.lostRepliesText
    }
}
