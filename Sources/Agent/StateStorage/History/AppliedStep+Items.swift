import ClusterState
package import Control
import Inventory
import Records
import TerminalText
import Zones

// Describes applied commands in words for the history.

extension AppliedStep {
    /// One item for each change; empty for commands that only concern agents.
    package var items: [HistoryItem] {
        let origin = origin
        var items = ownItems(origin)
        if let unpublished, let former = context.unpublished {
            items += unpublished.items(origin, since: former, besides: Set(sets.map(\.key)))
        }
        items += newZones.map {
            HistoryItem(origin, .init(.zone), "zone \($0)", to: ["served"], zone: "\($0)")
        }
        items += lostZones.map {
            HistoryItem(origin, .init(.zone), "zone \($0)", from: ["served"], zone: "\($0)")
        }
        items += authorities.map { apex, former, present in
            HistoryItem(
                origin, .init(.soa), "SOA of \(apex)", from: former.phrases, to: present.phrases,
                zone: "\(apex)")
        }
        items += sets.map { $0.item(origin) }
        items += expiredClaims.map { HistoryItem(origin, claim: $0, from: $0.holder, to: nil) }
        items += devices.map { HistoryItem(origin, device: $0) }
        if furtherSets > 0 {
            items.append(
                HistoryItem(
                    origin, .init(.furtherRecordSets), "\(furtherSets) further record sets",
                    to: ["changed"]))
        }
        return items
    }

    private var origin: HistoryItem.Origin {
        var origin = HistoryItem.Origin(
            index: index, time: command.timeSeconds, host: node, cause: cause,
            author: command.author)
        origin.comment = comment
        switch command.body {
        case .keyed(.update(let update)): origin.updateKey = update.keyName
        case .provisionRecord(let provision): origin.requester = provision.requester
        case .reserveAddress(let reservation, _): origin.requester = reservation.requester
        default: break
        }
        return origin
    }

    /// The comment that the operator gave.
    private var comment: String? {
        switch command.body {
        case .editRecords(let edit): edit.changes.lazy.map(\.comment).first { !$0.isEmpty }
        case .hideGuest(let hiding): hiding.comment.isEmpty ? nil : hiding.comment
        default: nil
        }
    }

    /// The cause, where no person asked for the change.
    private var cause: String {
        switch command.body {
        case .found: "cluster founded"
        case .configure: "configuration file"
        case .reportGuests(let reports): reports.compactMap(move).first ?? "guest reported"
        case .reportHosts: "hosts reported"
        case .reportGone: "guest destroyed"
        case .advance: "time passed"
        case .turnClockBack: "clock set back"
        case .adopt: "upgrade finished"
        case .raiseLevel(let level): "level \(level) reached"
        case .signZone: "key replaced"
        case .recordWrites, .markPending, .recordGuests, .markGuestsPending, .keepMarks,
            .forgetProvider:
            "plan carried out"
        case .allocate(.end), .allocate(.forget): "claim over"
        case .reportLinks, .changeSDN: "host reported"
        case .reportDevices(let report): report.wasAsked ? "device answered" : "device heard"
        case .reportResolver: "resolver checked"
        case .settleTransfers: "secondaries asked"
        case .provisionRecord(let provision): "asked for by \(provision.requester)"
        case .reserveAddress(let reservation, _): "asked for by \(reservation.requester)"
        case .keyed(.update(let update)): "update with key \(update.keyName)"
        case .freeAddress: "host removed"
        case .edit(.move) where command.author == nil: "guest migrated"
        case .settleSettings, .approve, .releaseBrake, .pausePublishing, .reportSDN, .reportMember,
            .requestJoin, .allowReplacement, .claim, .settleClaim, .editRecords, .stageRecords,
            .importZone, .removeZone, .reverseZone, .publishZone, .unsignZone, .keepSecret,
            .shareSecret, .hideGuest, .restoreState, .allocate, .stageBackup, .restoreBackup,
            .changeNetwork, .edit, .keyed, .addSite, .changeSite:
            "asked for"
        }
    }

    /// Describes the guest's migration to another host; `nil` if the report shows none.
    private func move(_ report: GuestReport) -> String? {
        guard let past = context.guests[report.guest.id], past.node != report.guest.node,
            !past.node.isEmpty, !past.isGone
        else { return nil }
        return "guest \(report.guest.id.vmid) moved from \(past.node) to \(report.guest.node)"
    }

    /// The changes other than those of record sets.
    private func ownItems(_ origin: HistoryItem.Origin) -> [HistoryItem] {
        switch command.body {
        case .found(let id, let founder):
            [
                HistoryItem(
                    origin, .init(.founding), "cluster \(id)", to: [founder?.name ?? "founded"])
            ]
        case .reportGuests(let reports):
            reports.compactMap { item(origin, $0) } + addressItems(origin)
        case .reportGone(let ids): ids.compactMap { item(origin, gone: $0) } + addressItems(origin)
        case .hideGuest(let hiding) where editSteps.isEmpty: [item(origin, hiding)]
        case .edit(.forget(let ids)): ids.compactMap { item(origin, gone: $0) }
        case .edit, .editRecords, .hideGuest, .configure, .settleSettings, .changeNetwork,
            .importZone, .removeZone, .reverseZone:
            editItems(origin) + settingItems(origin)
        case .approve, .releaseBrake, .pausePublishing, .restoreState, .allowReplacement,
            .raiseLevel, .turnClockBack, .settleTransfers:
            [clusterItem(origin)].compactMap(\.self)
        case .addSite, .changeSite:
            command.body.siteEvent.map {
                [HistoryItem(origin, .init(.site), $0.subject, to: [$0.what])]
            } ?? []
        case .restoreBackup:
            [HistoryItem(origin, .init(.restore), "backup", to: ["restored"])]
                + settingItems(origin)
        case .claim, .settleClaim, .allocate: claimItems(origin)
        case .reserveAddress, .freeAddress: [reservationItem(origin)].compactMap(\.self)
        case .signZone(let order): keyItems(origin, order.apex, order.keys)
        case .keyed(.replaceSecret(let name, _)):
            [
                HistoryItem(
                    origin, .init(.updateKeySecret), "key \(name)", from: ["old secret"],
                    to: ["new secret"])
            ]
        case .keyed(.update(let update)): items(origin, update)
        case .unsignZone(let apex, _): keyItems(origin, apex, [])
        case .reportHosts, .advance, .recordWrites, .markPending, .reportSDN, .reportMember,
            .requestJoin,
            .changeSDN,
            .keyed, .stageRecords, .publishZone,
            .keepSecret, .shareSecret, .markGuestsPending, .recordGuests, .keepMarks,
            .forgetProvider,
            .reportLinks, .reportDevices, .reportResolver, .provisionRecord, .stageBackup, .adopt:
            []
        }
    }

    private func editItems(_ origin: HistoryItem.Origin) -> [HistoryItem] {
        editSteps.compactMap { step in
            var item = step.item(origin)
            item?.guestName = step.editedGuest.flatMap { editedGuestNames[$0.vmid] }
            return item
        }
    }

    private func clusterItem(_ origin: HistoryItem.Origin) -> HistoryItem? {
        switch command.body {
        case .approve(let provider, let zone):
            HistoryItem(
                origin, .init(.publishing), zone.isEmpty ? provider : "\(zone) at \(provider)",
                to: ["approved"], zone: zone.isEmpty ? nil : zone)
        case .releaseBrake(.zones):
            HistoryItem(origin, .init(.publishing), "the brake", to: ["released"])
        case .releaseBrake(.provider(let provider, let zone)):
            HistoryItem(
                origin, .init(.publishing), "the brake for \(zone) at \(provider)",
                to: ["released"],
                zone: zone)
        case .pausePublishing(let isPaused):
            HistoryItem(
                origin, .init(isPaused ? .publishing : .publishingResumed), "writing to providers",
                from: [isPaused ? "on" : "paused"], to: [isPaused ? "paused" : "on"])
        // Importing a zone also restores a serial, which is no restore of a backup.
        case .restoreState(let restoration) where !restoration.claims.isEmpty:
            HistoryItem(
                origin, .init(.restore), "backup",
                to: [Wording.count(restoration.claims.count, "claim") + " restored"])
        case .allowReplacement(let name):
            HistoryItem(
                origin, .init(.replacementAllowed), "member \(name)", to: ["may be replaced"])
        case .settleTransfers(let verdicts, isApproval: true):
            verdicts.byZone.keys.min().map {
                HistoryItem(
                    origin, .init(.unsignedZoneAllowed), "\($0) at secondaries",
                    to: ["may be unsigned"],
                    zone: "\($0)")
            }
        case .turnClockBack: HistoryItem(origin, .init(.clock), "time", to: ["set back"])
        case .raiseLevel(let level):
            HistoryItem(origin, .init(.level, key: "\(level)"), "level", to: ["\(level)"])
        default: nil
        }
    }

    private func settingItems(_ origin: HistoryItem.Origin) -> [HistoryItem] {
        guard let former = context.settings, let settings else { return [] }
        return settings.differences(from: former).map { key, ours, theirs in
            HistoryItem(
                origin, .init(setting: key), key, from: theirs.map { [$0] } ?? [],
                to: ours.map { [$0] } ?? [])
        }
    }

    private func claimItems(_ origin: HistoryItem.Origin) -> [HistoryItem] {
        guard case .claimed(let claim) = outcome else { return [] }
        if case .settleClaim(let settlement) = command.body, settlement.action != .confirm {
            return [HistoryItem(origin, claim: claim, from: claim.holder, to: nil)]
        }
        var items: [HistoryItem] = []
        if let former = context.claim, former.address != claim.address {
            items.append(HistoryItem(origin, claim: former, from: former.holder, to: nil))
        } else if context.claim != nil {
            // The key keeps the address that it has, which is no change.
            return []
        }
        return items + [HistoryItem(origin, claim: claim, from: nil, to: claim.holder)]
    }

    /// A reservation of an address for a provisioned host.
    private func reservationItem(_ origin: HistoryItem.Origin) -> HistoryItem? {
        guard outcome.refusal == nil else { return nil }
        switch command.body {
        case .reserveAddress(let reservation, _):
            return HistoryItem(
                origin, .init(.claim, after: .init(holder: "\(reservation.key)")),
                "address \(reservation.address)", to: ["\(reservation.key)"],
                address: "\(reservation.address)")
        case .freeAddress(let end):
            switch end.subject {
            case .address(let address):
                return HistoryItem(
                    origin, .init(.claim), "address \(address)", from: ["reserved"],
                    address: "\(address)")
            case .key(let key):
                return HistoryItem(
                    origin, .init(.claim), "address of \(key) in \(end.pool)", from: ["reserved"])
            }
        default: return nil
        }
    }

    private func keyItems(
        _ origin: HistoryItem.Origin, _ apex: DomainName, _ keys: [ZoneKey]
    ) -> [HistoryItem] {
        let former = Dictionary(context.keys.map { ($0.tag, $0) }, uniquingKeysWith: { $1 })
        let present = Dictionary(keys.map { ($0.tag, $0) }, uniquingKeysWith: { $1 })
        return Set(former.keys).union(present.keys).sorted().compactMap { tag in
            let from = former[tag]?.text
            let to = present[tag]?.text
            guard from != to else { return nil }
            return HistoryItem(
                origin, .init(.dnssecKey), "key \(tag) of \(apex)", from: from.map { [$0] } ?? [],
                to: to.map { [$0] } ?? [], zone: "\(apex)", name: "\(apex)")
        }
    }
}

// MARK: - Guests

extension AppliedStep {
    private func item(
        _ origin: HistoryItem.Origin, _ report: GuestReport
    ) -> HistoryItem? {
        let guest = report.guest
        let present = Self.place(guest.name, guest.node)
        let past = context.guests[guest.id]
        let former = past.flatMap { $0.isGone ? nil : Self.place($0.name, $0.node) }
        guard former != present else { return nil }
        let values = HistoryValues(
            .guest, before: past.flatMap { $0.isGone ? nil : .init(name: $0.name, host: $0.node) },
            after: .init(name: guest.name, host: guest.node))
        return HistoryItem(
            origin, values, "guest \(guest.id.vmid)", from: former.map { [$0] } ?? [],
            to: [present], guest: guest.id.vmid)
    }

    private func item(_ origin: HistoryItem.Origin, gone id: GuestID) -> HistoryItem? {
        guard let past = context.guests[id] else { return nil }
        return HistoryItem(
            origin, .init(.guest, before: .init(name: past.name, host: past.node)),
            "guest \(id.vmid)",
            from: [Self.place(past.name, past.node)] + past.aliases.map { "alias \($0)" },
            to: ["destroyed"], guest: id.vmid)
    }

    private func item(_ origin: HistoryItem.Origin, _ hiding: GuestHiding) -> HistoryItem {
        HistoryItem(
            origin, .init(hiding.isHidden ? .guestHidden : .guestShown),
            "guest \(hiding.guest.vmid)",
            from: [hiding.isHidden ? "shown" : "hidden"],
            to: [hiding.isHidden ? "hidden" : "shown"], guest: hiding.guest.vmid)
    }

    /// The addresses that guests gave up and got, published or not.
    private func addressItems(_ origin: HistoryItem.Origin) -> [HistoryItem] {
        func items(
            of these: [GuestID: CommandContext.Past],
            without others: [GuestID: CommandContext.Past],
            areNew: Bool
        ) -> [HistoryItem] {
            these.sorted { $0.key < $1.key }.flatMap { id, guest in
                let user = ["guest \(id.vmid)" + (guest.name.map { " (\($0))" } ?? "")]
                let state = HistoryValues.State(name: guest.name)
                let values = HistoryValues(
                    .guestAddress, before: areNew ? nil : state, after: areNew ? state : nil)
                return guest.addresses.subtracting(others[id]?.addresses ?? [])
                    .filter { !$0.address.isLinkLocal }.sorted().prefix(AddressLimit.count)
                    .map { address in
                        HistoryItem(
                            origin, values, "address \(address)", from: areNew ? [] : user,
                            to: areNew ? user : [], address: "\(address.address)", guest: id.vmid)
                    }
            }
        }
        return items(of: context.guests, without: guests, areNew: false)
            + items(of: guests, without: context.guests, areNew: true)
    }

    private static func place(_ name: String?, _ node: String) -> String {
        "\(name ?? "without a name") on \(node)"
    }
}

// MARK: - Texts

extension AppliedStep.SetChange {
    fileprivate func item(_ origin: HistoryItem.Origin) -> HistoryItem {
        let (from, to) = RecordSet.lines(former, present)
        let state = { (set: RecordSet?) in
            set.flatMap {
                [.a, .aaaa].contains(key.type)
                    ? HistoryValues.State(addresses: $0.presentations) : nil
            }
        }
        let values = HistoryValues(
            .recordSet, key: "\(key.type)", before: state(former), after: state(present))
        return HistoryItem(
            origin, values, "\(key.owner) \(key.type)", from: from, to: to, zone: "\(zone)",
            name: "\(key.owner)", address: address?.description, guest: guest)
    }
}

extension HistoryItem {
    fileprivate init(_ origin: Origin, device: DeviceTable.Change) {
        let mac = ["\(device.mac)"]
        let state = HistoryValues.State(mac: "\(device.mac)")
        self.init(
            origin,
            .init(.device, before: device.isNew ? nil : state, after: device.isNew ? state : nil),
            "device at \(device.address)", from: device.isNew ? [] : mac,
            to: device.isNew ? mac : [], address: "\(device.address.address)")
    }

    fileprivate init(_ origin: Origin, claim: Claim, from: String?, to: String?) {
        let isInterim =
            origin.cause == "addresses add"
            && claim.key.text.hasPrefix(EntryRequest.claimKeyPrefix)
        let values = HistoryValues(
            isInterim ? .interimClaim : .claim, before: from.map { .init(holder: $0) },
            after: to.map { .init(holder: $0) })
        self.init(
            origin, values, "address \(claim.address)", from: from.map { [$0] } ?? [],
            to: to.map { [$0] } ?? [], address: "\(claim.address)")
    }
}

extension HistoryValues {
    /// The values of a setting with this key, such as `dns.ttl_guest` or `network.lan.vlan`.
    fileprivate init(setting key: String) {
        let parts = key.split(separator: ".", omittingEmptySubsequences: false)
        guard parts.count > 2, parts.first == "network", let field = parts.last else {
            self.init(.setting)
            return
        }
        self.init(
            .networkSetting, key: parts.dropFirst().dropLast().joined(separator: "."),
            part: String(field))
    }
}

extension Zone.Authority {
    /// A text such as "refresh 7200" for each field of the SOA record.
    var phrases: [String] {
        [
            "primary \(primary)", "contact \(contact)", "refresh \(times.refresh)",
            "retry \(times.retry)", "expire \(times.expire)", "minimum \(times.negative)",
            "TTL \(ttlSeconds ?? times.negative)",
        ]
    }
}

extension ZoneKey {
    /// A text such as "signs zone, active".
    fileprivate var text: String {
        let role =
            switch self.role {
            case .combined: "all"
            case .keySigning: "keys"
            case .zoneSigning: "zone"
            }
        let parent = parentSinceSeconds == 0 ? "" : ", known to the parent"
        return "signs \(role), \(stage)\(parent)"
    }
}
