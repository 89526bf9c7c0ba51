extension ControlClient {
    /// The number of a guest, given by its number, its name in Proxmox, or a published name or
    /// address. Throws `notFound`, or `conflict` if several guests have the name or address.
    package func guestNumber(_ text: String) async throws(ControlError) -> UInt32 {
        if let number = UInt32(text) { return number }
        let name = text.lowercased()
        let published = name.hasSuffix(".") ? name : name + "."
        // No guest has a name of another form, and the agent refuses to search for one.
        let mayExist = name.utf8.count <= 255 && name.utf8.allSatisfy { (0x21...0x7E).contains($0) }
        let guests: [GuestListAnswer.GuestSummary]
        if name.contains(":") || name.allSatisfy({ "0123456789.".contains($0) }) {
            guests = try await answer(to: GuestAPI.list(.init())).guests
        } else {
            guests = mayExist ? try await answer(to: GuestAPI.list(.init(name: name))).guests : []
        }
        let found = guests.filter { guest in
            guest.name?.lowercased() == name || guest.names.contains(published)
                || guest.addresses.contains(name)
        }
        // A destroyed guest gives way to its successor.
        let numbers = (found.allSatisfy(\.isGone) ? found : found.filter { !$0.isGone }).map(\.vmid)
        guard let number = numbers.first else {
            throw .notFound(
                "there is no guest \(text)",
                remedy: "pipamctl guest list shows the guests and their VMIDs")
        }
        guard numbers.count == 1 else {
            throw .conflict(
                "several guests are named \(text): "
                    + numbers.map(String.init).joined(separator: ", "),
                remedy: "give its VMID instead")
        }
        return number
    }

    /// Looks up a guest's VMID like `guestNumber(_:)`. For `nil`, picks the first guest with a
    /// published name, preferably a running one. Throws `notFound` if there is none.
    package func publishedGuest(_ text: String?) async throws(ControlError) -> UInt32 {
        if let text { return try await guestNumber(text) }
        let published = try await answer(to: GuestAPI.list(.init())).guests.filter { guest in
            !guest.names.isEmpty && !guest.addresses.isEmpty
        }
        guard let guest = published.first(where: { $0.status == "running" }) ?? published.first
        else {
            throw .notFound(
                "no guest has a published name",
                remedy: "run pipamctl setup, or see pipamctl guest list")
        }
        return guest.vmid
    }
}
