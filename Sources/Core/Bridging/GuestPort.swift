import Inventory

/// A guest's interface on the host, by the name that Proxmox gives it: `tap100i0` of a VM,
/// `veth200i0` of a container.
package struct GuestPort: Hashable, Comparable, Sendable {
    package let vmid: UInt32
    /// N of the configuration's netN.
    package let number: Int
    /// The kernel's index of the link.
    package let index: Int32
    package let isContainer: Bool

    /// Parses the name of a guest's tap or veth link; `nil` for any other link.
    package init?(index: Int32, name: String) {
        guard let (vmid, number, isContainer) = Self.parse(name) else { return nil }
        self.vmid = vmid
        self.number = number
        self.isContainer = isContainer
        self.index = index
    }

    /// The bridge that Proxmox puts behind the port for the guest's firewall.
    var firewallBridge: String { "fwbr\(vmid)i\(number)" }

    private static func parse(_ name: String) -> (UInt32, Int, Bool)? {
        let isContainer = name.hasPrefix("veth")
        guard isContainer || name.hasPrefix("tap") else { return nil }
        let parts = name.dropFirst(isContainer ? 4 : 3)
            .split(separator: "i", omittingEmptySubsequences: false)
        guard parts.count == 2, parts.allSatisfy({ $0.utf8.allSatisfy(\.isDigit) }),
            let vmid = UInt32(parts[0]), (100...999_999_999).contains(vmid),
            let number = Int(parts[1]), (0..<32).contains(number)
        else { return nil }
        return (vmid, number, isContainer)
    }

    /// The guest that Proxmox made a link for: its interface, or a part of its firewall's chain
    /// (`fwbr100i0`, `fwln100i0`, `fwpr100p0`). `nil` for any other link.
    package static func owner(ofLink name: String) -> UInt32? {
        let prefixes = ["tap", "veth", "fwbr", "fwln", "fwpr"]
        guard let prefix = prefixes.first(where: { name.hasPrefix($0) }) else { return nil }
        // Docker's links are called `veth12ab34c`, and tunnels `tap0`.
        let parts = name.dropFirst(prefix.utf8.count)
            .split(omittingEmptySubsequences: false) { "iop".contains($0) }
        guard parts.count == 2, parts.allSatisfy({ $0.utf8.allSatisfy(\.isDigit) }) else {
            return nil
        }
        return UInt32(parts[0])
    }

    package static func < (left: Self, right: Self) -> Bool {
        (left.vmid, left.number, left.index) < (right.vmid, right.number, right.index)
    }
}
