/// A guest's number together with its site, since two sites may both have a guest 100.
package struct VMID: Hashable, Sendable {
    package let site: SiteID
    /// The number as the site's own Proxmox knows it, 100...999,999,999.
    package let number: UInt32

    package init(_ number: UInt32, at site: SiteID) {
        self.site = site
        self.number = number
    }

    /// Reads "lab:100", or "100" as a guest of the site `usual`; `nil` for anything else.
    package init?(_ text: String, usual: SiteID) {
        guard let (site, rest) = SiteID.split(text, usual: usual), let number = UInt32(rest) else {
            return nil
        }
        self.init(number, at: site)
    }

    /// Reads what `description` has written.
    package init?(_ text: String) { self.init(text, usual: .lone) }

    /// Leaves out the site: few guests share a number, and hashing a text is slow.
    package func hash(into hasher: inout Hasher) { hasher.combine(number) }
}

extension VMID: LosslessStringConvertible {
    /// "lab:100", or "100" at the lone site.
    package var description: String { site.qualifying(String(number)) }
}

extension VMID: Comparable {
    package static func < (left: Self, right: Self) -> Bool {
        left.site == right.site ? left.number < right.number : left.site < right.site
    }
}

extension VMID: ExpressibleByIntegerLiteral {
    /// A guest of the lone site.
    package init(integerLiteral number: UInt32) { self.init(number, at: .lone) }
}
