package import Inventory

/// The guest that a claim is for.
package struct ClaimedGuest: Hashable, Sendable {
    /// The guest's site. One with its name elsewhere is not meant.
    package let site: SiteID
    /// The guest's VMID. If it is given, `name` is ignored.
    package let vmid: VMID?
    /// Its name in Proxmox, with or without a domain.
    package let name: String?
    /// The guest that was found at the address, as long as it exists: it may be renamed, and the
    /// claim may already name its successor.
    package var matchedVMID: VMID?

    package init(number: UInt32? = nil, name: String? = nil, at site: SiteID) {
        self.site = site
        vmid = number.map { VMID($0, at: site) }
        self.name = name
    }

    /// Whether `guest` is the one that the claim is for.
    package func matches(_ guest: Guest) -> Bool {
        guard guest.id.site == site else { return false }
        return guest.id.vmid == matchedVMID
            || vmid.map { $0 == guest.id.vmid } ?? name.map(guest.isNamed) ?? false
    }
}

extension ClaimedGuest: CustomStringConvertible {
    package var description: String { name ?? "guest \(vmid ?? matchedVMID ?? VMID(0, at: site))" }
}

extension ClaimKey {
    /// Whether a claim with this key is for a guest's NIC: the key is the NIC's MAC address, or the
    /// claim names the guest. If it names neither a MAC address nor a guest, the key may be the
    /// name of a guest at the claim's site.
    fileprivate func isFor(
        _ guest: Guest, mac: MACAddress?, naming named: ClaimedGuest?, at site: SiteID
    ) -> Bool {
        if mac != nil, self.mac == mac { return true }
        return named?.matches(guest)
            ?? (self.mac == nil && guest.id.site == site && guest.isNamed(text))
    }
}

extension Claim {
    /// Whether the claim is for a guest, or for its NIC with this MAC address.
    package func isFor(_ guest: Guest, mac: MACAddress?) -> Bool {
        key.isFor(guest, mac: mac, naming: self.guest, at: site)
    }

    /// The guest that the claim is for, or else one that is named like its key.
    var likelyGuest: ClaimedGuest { guest ?? ClaimedGuest(name: key.text, at: site) }
}

extension ClaimRequest {
    /// Whether the request is for a guest, or for its NIC with this MAC address.
    func isFor(_ guest: Guest, mac: MACAddress?) -> Bool {
        key.isFor(guest, mac: mac, naming: self.guest, at: site)
    }

    /// The same request from another site, about that site's guests.
    func moved(to site: SiteID) -> ClaimRequest {
        var moved = self
        moved.site = site
        moved.takeoverVMID = takeoverVMID.map { VMID($0.number, at: site) }
        moved.guest = guest.map { ClaimedGuest(number: $0.vmid?.number, name: $0.name, at: site) }
        moved.guest?.matchedVMID = guest?.matchedVMID.map { VMID($0.number, at: site) }
        return moved
    }
}

extension Guest {
    /// Whether this is the guest's name in Proxmox, ignoring case; either may lack the domain.
    package func isNamed(_ text: String) -> Bool {
        guard let name = name?.lowercased() else { return false }
        let text = text.lowercased()
        return name == text || name.prefix { $0 != "." } == text
            || text.prefix { $0 != "." } == name
    }
}
