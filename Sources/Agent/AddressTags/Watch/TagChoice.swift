package import ClusterState
package import Inventory
import Planning
package import ProxmoxGuests

/// Which address tags a guest should have.
package struct TagChoice: Sendable {
    /// The tags that the guest should have; `nil` to leave its tags as they are.
    package var tags: Set<AddressTag>?
    /// Why the guest gets no tags, or why its tags are left as they are.
    var reason: String?
    /// How messages refer to the guest.
    var label: String?
}

extension TagChoice {
    /// Chooses among the addresses that an IPAM server would show, in the order of the NICs.
    package init(for vmid: VMID, in state: ReplicatedState, filter: GuestFilter) {
        guard let entry = state.guest(numbered: vmid), entry.goneAtSeconds == nil else {
            self.init(reason: "pipam has not read the guest yet")
            return
        }
        let guest = entry.guest
        // Its clones would inherit the tags.
        guard !guest.isTemplate else {
            self.init(tags: [], reason: "it is a template")
            return
        }
        guard guest.runState == .running, !guest.isInTransition else {
            self.init(reason: "it does not run")
            return
        }
        let objection =
            state.settings.naming.objection(to: guest)?.description
            ?? filter.objection(to: guest).map { "\($0) in [address_tags]" }
        guard objection == nil, entry.hiding == nil, let shown = state.ipamGuest(guest.id) else {
            let choice = entry.hiding == nil ? "its notes say ignore" : "you have hidden it"
            self.init(tags: [], reason: objection ?? choice)
            return
        }
        let tags = shown.interfaces.flatMap(\.addresses).compactMap { one -> AddressTag? in
            if case .v4(let address) = one.scoped.address { AddressTag(address) } else { nil }
        }
        if !tags.isEmpty {
            self.init(
                tags: tags.reduce(into: Set()) { if $0.count < AddressTag.limit { $0.insert($1) } })
        } else if guest.interfaces.contains(where: {
            !$0.isOtherNIC && !$0.sightings(of: .ipv4).isEmpty
        }) {
            self.init(tags: [], reason: "your settings leave out its IPv4 addresses")
        } else {
            self.init(reason: "its IPv4 address is not known")
        }
    }
}
