import Inventory
import Planning
import Records
import Zones

// MARK: - Queries

extension ReplicatedState {
    /// Whether a person has approved writing to an IPAM server, or the settings do.
    package func isApproved(ipamServer name: String) -> Bool {
        guard let ledger = ipamLedgers[name] else { return false }
        return settings.ipamServers[name]?.isAutomaticallyApproved ?? false
            || ledger.zone.approvedAtSeconds != nil
    }
}

// MARK: - What is pending

extension ReplicatedState {
    /// Marks guests as pending for every IPAM server.
    mutating func markPendingForIPAM(_ ids: some Sequence<GuestID>) {
        // A loop over `ipamLedgers` itself would copy everything that is pending.
        for name in settings.ipamServers.keys.sorted() {
            for id in ids { ipamLedgers[name]?.markPending(id, since: index) }
        }
    }

    /// Marks the guests that claim these names, or have just lost one, as pending for every IPAM
    /// server, since those show the names of addresses.
    mutating func markNamedGuestsPending(_ keys: [RecordSetKey]) {
        guard !settings.ipamServers.isEmpty else { return }
        var ids: Set<GuestID> = []
        for key in keys where key.type == .a || key.type == .aaaa {
            ids.formUnion(zones.guests(claiming: key.owner))
        }
        markPendingForIPAM(ids)
        // Of guests that share an address, one that has a name for it is the holder.
        markPendingForIPAM(usersOf: Set(ids.flatMap { guests[$0]?.usedAddresses ?? [] }))
    }

    /// Marks every guest as pending for servers that are new or have a new address. The approval of
    /// a server that left the settings is kept for when it comes back.
    mutating func syncIPAMLedgers() {
        for name in ipamLedgers.keys.sorted() where settings.ipamServers[name] == nil {
            formerIPAMLedgers[name] = ipamLedgers.removeValue(forKey: name)
            formerIPAMLedgers[name]?.clearAll()
        }
        for (name, server) in settings.ipamServers.sorted(by: { $0.key < $1.key })
        where ipamLedgers[name]?.address != server.address {
            let former = formerIPAMLedgers.removeValue(forKey: name)
            var ledger = IPAMLedger()
            if let former, former.address == server.address { ledger = former }
            ledger.address = server.address
            for id in guests.keys { ledger.markPending(id, since: index) }
            ipamLedgers[name] = ledger
        }
    }
}

// MARK: - Commands

extension ReplicatedState {
    mutating func markPending(_ ids: [GuestID], to server: String) {
        for id in ids { ipamLedgers[server]?.markPending(id, since: index) }
    }

    /// Clears the guests that were written and have not changed again since the plan was made.
    mutating func apply(_ report: IPAMWriteReport) {
        guard ipamLedgers[report.server] != nil else { return }
        awaitedProviders.remove(report.server)
        for id in report.done {
            guard let pending = ipamLedgers[report.server]?.pending[id],
                pending <= report.plannedAtIndex
            else { continue }
            ipamLedgers[report.server]?.clear(id, at: index)
        }
        // What is already written to stays approved if automatic approval is turned off later.
        if settings.ipamServers[report.server]?.isAutomaticallyApproved ?? false {
            approve("", at: report.server)
        }
        ipamLedgers[report.server]?.zone.brakeWindow.add(report.counted, atSeconds: clockSeconds)
    }
}
