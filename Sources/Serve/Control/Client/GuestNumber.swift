package import Inventory

extension ControlClient {
    /// The VMID of a guest, given by its VMID, its name in Proxmox, a name in DNS, or an address. A
    /// bare number gets no site, so that the agent takes its own. Throws `notFound`, or `conflict`
    /// if several guests have the name or address.
    package func guestNumber(_ text: String) async throws(ControlError) -> VMID {
        if let vmid = VMID(text) { return vmid }
        let found = try await guests(called: text.lowercased())
        // A destroyed guest gives way to its successor.
        let numbers = (found.allSatisfy(\.isGone) ? found : found.filter { !$0.isGone }).map(\.id)
        guard let number = numbers.first else {
            throw .notFound(
                "there is no guest \(text)",
                remedy: "pipamctl guest list shows the guests and their VMIDs")
        }
        guard numbers.count == 1 else {
            throw .conflict(
                "several guests are named \(text): "
                    + numbers.map(\.description).joined(separator: ", "),
                remedy: "give its VMID instead")
        }
        return number
    }

    private func guests(called name: String) async throws(ControlError)
        -> [GuestListAnswer.GuestSummary]
    {
        // No guest has a name of another form, and the agent refuses to search for one.
        guard (1...255).contains(name.utf8.count), name.utf8.allSatisfy({ $0 > 0x20 && $0 != 0x7F })
        else {
            return []
        }
        let isAddress = name.contains(":") || name.allSatisfy { "0123456789.".contains($0) }
        var guests = try await answer(to: GuestAPI.list(.init(name: name))).guests
        if let address = IPAddress(name) {
            var query = GuestQuery()
            query.filter.network = "\(address)/\(address.bitWidth)"
            let named = Set(guests.map(\.id))
            guests += try await answer(to: GuestAPI.list(query)).guests.filter {
                !named.contains($0.id)
            }
        }
        let published = name.hasSuffix(".") ? name : name + "."
        // The guest that has a name goes before those that only claim it.
        let holders = guests.filter { guest in
            guest.name?.lowercased() == name || guest.names.contains(published)
                || guest.addresses.contains(name)
        }
        return holders.isEmpty && !isAddress ? guests : holders
    }

    /// Looks up a guest's VMID like `guestNumber(_:)`. For `nil`, picks the first guest with a
    /// published name, preferably a running one. Throws `notFound` if there is none.
    package func publishedGuest(_ text: String?) async throws(ControlError) -> VMID {
        if let text { return try await guestNumber(text) }
        var first = GuestQuery()
        first.filter.state = .running
        first.limit = 20
        let isPublished = { (guest: GuestListAnswer.GuestSummary) in
            !guest.names.isEmpty && !guest.addresses.isEmpty
        }
        // If the short list fails, the whole one says why.
        var published =
            (try? await answer(to: GuestAPI.list(first)))?.guests.filter(isPublished) ?? []
        if published.isEmpty {
            published = try await answer(to: GuestAPI.list(GuestQuery())).guests.filter(isPublished)
        }
        guard let guest = published.first(where: { $0.status == "running" }) ?? published.first
        else {
            throw .notFound(
                "no guest has a published name",
                remedy: "run pipamctl setup, or see pipamctl guest list")
        }
        return guest.id
    }
}
