/// Identifies a guest, wherever it runs in its site. The VMID alone does not, since Proxmox uses it
/// again after a guest was destroyed; neither does the node, since guests move.
package struct GuestID: Hashable, Sendable {
    package let vmid: VMID
    /// What sets this guest apart from an earlier one of the same number: the SMBIOS UUID, else
    /// the creation time, else empty (containers have neither). At most 64 octets.
    package let incarnation: String

    package init(vmid: VMID, incarnation: String) {
        self.vmid = vmid
        self.incarnation = incarnation
    }

    package var site: SiteID { vmid.site }
}

extension GuestID: CustomStringConvertible {
    /// The VMID, by which operators know the guest.
    package var description: String { vmid.description }
}

extension GuestID: Comparable {
    package static func < (left: Self, right: Self) -> Bool {
        (left.vmid, left.incarnation) < (right.vmid, right.incarnation)
    }
}
