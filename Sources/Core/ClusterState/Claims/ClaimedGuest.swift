package import Inventory

/// The guest that a claim is for.
package struct ClaimedGuest: Hashable, Sendable {
    /// The guest's VMID. If it is given, `name` is ignored.
    package let vmid: UInt32?
    /// Its name in Proxmox, with or without a domain.
    package let name: String?
    /// The guest that was found at the address, as long as it exists: it may be renamed, and the
    /// claim may already name its successor.
    package var matchedVMID: UInt32?

    package init(vmid: UInt32? = nil, name: String? = nil) {
        self.vmid = vmid
        self.name = name
    }

    /// Whether `guest` is the one that the claim is for.
    package func matches(_ guest: Guest) -> Bool {
        guest.id.vmid == matchedVMID
            || vmid.map { $0 == guest.id.vmid } ?? name.map(guest.isNamed) ?? false
    }
}

extension ClaimedGuest: CustomStringConvertible {
    package var description: String { name ?? "guest \(vmid ?? matchedVMID ?? 0)" }
}

extension ClaimKey {
    /// Whether a claim with this key is for a guest's NIC: the key is the NIC's MAC address, or the
    /// claim names the guest. If it names neither a MAC address nor a guest, the key may be the
    /// guest's name.
    fileprivate func isFor(_ guest: Guest, mac: MACAddress?, naming named: ClaimedGuest?) -> Bool {
        if mac != nil, self.mac == mac { return true }
        return named?.matches(guest) ?? (self.mac == nil && guest.isNamed(text))
    }
}

extension Claim {
    /// Whether the claim is for a guest, or for its NIC with this MAC address.
    package func isFor(_ guest: Guest, mac: MACAddress?) -> Bool {
        key.isFor(guest, mac: mac, naming: self.guest)
    }
}

extension ClaimRequest {
    /// Whether the request is for a guest, or for its NIC with this MAC address.
    func isFor(_ guest: Guest, mac: MACAddress?) -> Bool {
        key.isFor(guest, mac: mac, naming: self.guest)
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
