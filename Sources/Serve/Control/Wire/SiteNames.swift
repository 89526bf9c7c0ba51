package import Inventory

// In JSON a VMID stays a number, with the site's name in a key beside it. That key is missing while
// there is only one site.

extension SiteID {
    /// The value of the key `site`.
    package var key: String? { self == .lone ? nil : name }

    /// Reads the key `site` of an answer.
    package init(key: String?) { self = key.flatMap { SiteID($0) } ?? .lone }
}

extension VMID {
    /// Joins a number with the key `site` beside it.
    package init(_ number: UInt32, key site: String?) { self.init(number, at: SiteID(key: site)) }
}

/// A request or an answer about one guest.
package protocol GuestReference {
    /// The guest's number in Proxmox.
    var vmid: UInt32 { get }
    /// The name of the guest's site.
    var site: String? { get }
}

extension GuestReference {
    /// The guest's number with its site.
    package var id: VMID { VMID(vmid, key: site) }
}

/// A request about one guest. Without a site, it means that of the host which answers.
package protocol GuestRequest: GuestReference {
    var vmid: UInt32 { get set }
    var site: String? { get set }
}

extension GuestRequest {
    /// Makes the request one about this guest.
    package mutating func refer(to guest: VMID) {
        vmid = guest.number
        site = guest.site.key
    }
}
