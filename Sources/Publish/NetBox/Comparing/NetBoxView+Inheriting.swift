import ForeignInventory
import Inventory
import Planning

// Objects that a guest gets although they do not have its mark yet.

extension NetBoxView {
    /// The view with the marks that its rows are to have:
    ///
    /// - A guest that has taken another one's place gets that one's objects.
    /// - A guest that was made anew gets the objects of the destroyed one with its name.
    /// - A guest gets back what was released from it, and what pipam once created and released.
    /// - A guest gets an address that it holds from a released VM, such as a template's, if pipam
    ///   created it and nobody edited it.
    ///
    /// Nothing passes to another guest from a VM that somebody has put into another cluster.
    func inherited(for request: IPAMPlanRequest, _ settings: NetBoxSettings) -> NetBoxView {
        var view = self
        if !settings.former.isEmpty {
            view.vms = vms.map(settings.assumingOurs)
            view.interfaces = interfaces.map(settings.assumingOurs)
            view.addresses = addresses.map(settings.assumingOurs)
        }
        guard request.purpose == .bringIntoStep else { return view }
        let asked =
            request.only?.compactMap { request.guests[$0] } ?? Array(request.guests.values)
        let living = asked.reduce(into: [GuestMark: IPAMGuest]()) { living, guest in
            if !guest.isDestroyed {
                living[request.mark(of: guest.id, in: settings.cluster)] = guest
            }
        }
        let moved = view.passOnToSuccessors(request, settings)
        let heirs = view.heirs(among: living, request, settings)
        view.passOn(to: heirs)
        let holders = request.holders(by: context.key).mapValues {
            request.mark(of: $0, in: settings.cluster)
        }.filter { living[$0.value] != nil }
        view.reclaim(for: living, heirs.merging(moved) { $1 }, holders)
        view.passOnLeftBehind(to: holders, settings)
        return view
    }

    /// Passes on the objects of guests that have moved, and returns their old and new marks. A VM
    /// that the successor got meanwhile gives way, and is a leftover from then on.
    private mutating func passOnToSuccessors(_ request: IPAMPlanRequest, _ settings: NetBoxSettings)
        -> [GuestMark: GuestMark]
    {
        var heirs: [GuestMark: GuestMark] = [:]
        for (id, predecessor) in request.predecessors {
            let old = request.mark(of: predecessor, in: settings.cluster)
            let new = request.mark(of: id, in: settings.cluster)
            let passing = vms.first { $0.mark == old } ?? vms.first { $0.releasedMark == old }
            if let passing, let own = vms.firstIndex(where: { $0.mark == new }) {
                // One that is older than the other is no copy of it.
                guard vms[own].id > passing.id else { continue }
                let replaced = request.mark(of: id.replaced, in: settings.cluster)
                vms[own].assume(replaced)
                for (place, row) in interfaces.enumerated()
                where row.parent == vms[own].id && row.mark == new {
                    interfaces[place].assume(replaced)
                }
                replacedVMs[vms[own].id] = id
            }
            heirs[old] = new
        }
        passOn(to: heirs)
        return heirs
    }

    /// Maps a VM's current or last mark to that of the guest, still without a VM, that inherits it.
    private func heirs(
        among living: [GuestMark: IPAMGuest], _ request: IPAMPlanRequest, _ settings: NetBoxSettings
    ) -> [GuestMark: GuestMark] {
        let present = Set(vms.compactMap(\.mark))
        var waiting = living.filter { !present.contains($0.key) }
        guard !waiting.isEmpty else { return [:] }
        let byName = Dictionary(
            waiting.sorted { $0.value.id < $1.value.id }.map {
                ($1.id.site.qualifying($1.name.lowercased()), $0)
            }
        ) { first, _ in first }
        var heirs: [GuestMark: GuestMark] = [:]
        for mark in vms.compactMap(\.releasedMark) where waiting[mark] != nil {
            heirs[mark] = mark
            waiting[mark] = nil
        }
        for row in vms.sorted(by: { ($0.mark == nil ? 1 : 0) < ($1.mark == nil ? 1 : 0) }) {
            guard let mark = row.mark ?? (row.origin == .created ? row.releasedMark : nil),
                heirs[mark] == nil, let id = request.guest(named: mark, in: settings.cluster),
                request.guests[id]?.isDestroyed ?? !request.leftOut.contains(id),
                !hasMovedAway(row, settings)
            else { continue }
            // People often give a VM the name that its guest has in DNS.
            let name = (row.fields[.name] ?? "").lowercased()
            let names = [
                request.guests[id]?.name.lowercased(), name, String(name.prefix { $0 != "." }),
            ]
            let candidates = names.compactMap { $0.flatMap { byName[id.site.qualifying($0)] } }
            guard let heir = candidates.first(where: { waiting[$0] != nil }) else { continue }
            waiting[heir] = nil
            heirs[mark] = heir
        }
        return heirs
    }

    /// Gives VMs, interfaces and addresses the mark of the guest that inherits them. `heirs` maps
    /// old marks to new ones.
    private mutating func passOn(to heirs: [GuestMark: GuestMark]) {
        guard !heirs.isEmpty else { return }
        var passed: Set<GuestMark> = []
        for place in vms.indices {
            guard let mark = vms[place].mark ?? vms[place].releasedMark,
                let heir = heirs[mark], passed.insert(mark).inserted
            else { continue }
            vms[place].assume(heir)
        }
        for rows in [\NetBoxView.interfaces, \.addresses] {
            for (place, row) in self[keyPath: rows].enumerated() {
                if let heir = row.mark.flatMap({ heirs[$0] }) {
                    self[keyPath: rows][place].assume(heir)
                }
            }
        }
    }

    /// Takes back released interfaces and addresses that guests have, unless somebody moved them.
    private mutating func reclaim(
        for living: [GuestMark: IPAMGuest], _ heirs: [GuestMark: GuestMark],
        _ holders: [NetBoxAddressKey: GuestMark]
    ) {
        guard [interfaces, addresses].joined().contains(where: { $0.releasedMark != nil }) else {
            return
        }
        let mayHave = { (mark: GuestMark, row: NetBoxRow) in
            row.releasedMark.map { row.origin == .created || (heirs[$0] ?? $0) == mark } ?? false
        }
        let owners = vms.reduce(into: [Int: GuestMark]()) { $0[$1.id] = $1.mark }
        let present = Set(
            interfaces.compactMap { row in row.mark.map { NetBoxPlace.interface($0, row.key ?? "") }
            }
        )
        var nicOwners: [Int: GuestMark] = [:]
        for (place, row) in interfaces.enumerated() {
            guard let mark = row.parent.flatMap({ owners[$0] }), let guest = living[mark] else {
                continue
            }
            nicOwners[row.id] = mark
            if mayHave(mark, row), guest.interfaces.contains(where: { $0.key == row.key }),
                !present.contains(.interface(mark, row.key ?? ""))
            {
                interfaces[place].assume(mark)
            }
        }
        for (place, row) in addresses.enumerated() {
            guard let host = row.host,
                let mark = holders[NetBoxAddressKey(vrf: row.vrf, address: host)],
                mayHave(mark, row),
                row.fields[.interface] == "" || row.parent.flatMap({ nicOwners[$0] }) == mark
            else { continue }
            addresses[place].assume(mark)
        }
    }

    /// Gives addresses on released VMs to the guests that hold them now, once an inspection has
    /// shown that nobody edited them. Until then, they are only listed in `leftBehind`.
    private mutating func passOnLeftBehind(
        to holders: [NetBoxAddressKey: GuestMark], _ settings: NetBoxSettings
    ) {
        let released = vms.filter { vm in
            vm.mark == nil && vm.releasedMark?.belongs(to: settings.cluster) == true
                && !hasMovedAway(vm, settings)
        }
        guard !released.isEmpty else { return }
        let byID = released.reduce(into: [Int: NetBoxRow]()) { $0[$1.id] = $1 }
        let byNIC = interfaces.reduce(into: [Int: NetBoxRow]()) { byNIC, nic in
            byNIC[nic.id] = nic.parent.flatMap { byID[$0] }
        }
        for (place, row) in addresses.enumerated() where row.mark == nil {
            guard let host = row.host, let vm = row.parent.flatMap({ byNIC[$0] }),
                row.releasedMark == vm.releasedMark,
                !vm.isEdited(host.isIPv4 ? .primary4 : .primary6),
                let holder = holders[NetBoxAddressKey(vrf: row.vrf, address: host)]
            else { continue }
            leftBehind.insert(NetBoxObject(.address, row.id))
            if inspection?.isUntouched(address: row) == true { addresses[place].assume(holder) }
        }
    }
}
