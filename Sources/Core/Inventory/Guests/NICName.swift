/// Classifies an interface inside a guest by its name. A matching MAC address overrides the result.
package enum NICName {
    /// Name prefixes of interfaces that container engines, hypervisors and tunnels create in
    /// guests.
    private static let innerPrefixes = [
        "antrea", "cali", "cilium", "cni", "docker", "dummy", "epair", "flannel", "fwbr", "fwln",
        "fwpr", "hassio", "incusbr", "kube-", "lxcbr", "lxdbr", "nebula", "podman", "tailscale",
        "tap", "tun", "vboxnet", "veth", "virbr", "vmnet", "vnet", "vxlan", "weave", "wg", "zt",
    ]

    /// Whether the name is that of a guest-internal interface: loopback, inner network or tunnel.
    package static func isInner(_ name: String) -> Bool {
        let name = name.asciiLowercased
        return isLoopback(name) || isDockersBridge(name)
            || innerPrefixes.contains { name.hasPrefix($0) }
    }

    /// Whether the name is `br-` plus a hexadecimal Docker network ID. That excludes OpenWrt's
    /// `br-lan` and OpenStack's `br-ex`.
    private static func isDockersBridge(_ name: String) -> Bool {
        guard name.hasPrefix("br-") else { return false }
        let number = name.dropFirst(3)
        return number.utf8.count >= 6 && number.allSatisfy(\.isHexDigit)
    }

    /// Whether the name is that of a bridge or bond: `br0`, `br-lan`, `bridge0`, `bond0`, `team0`.
    package static func isBridge(_ name: String) -> Bool {
        ["br", "bond", "team"].contains { name.asciiLowercased.hasPrefix($0) }
    }

    /// Whether the name is that of a VLAN, an alias or a macvlan on top of another interface.
    package static func isSubInterface(_ name: String) -> Bool {
        name.utf8.contains { octet in
            octet == UInt8(ascii: ".") || octet == UInt8(ascii: ":") || octet == UInt8(ascii: "@")
        }
    }

    /// Whether the name is that of a VLAN's interface, which need not have its number.
    package static func isVLAN(_ name: String) -> Bool {
        // On octets, since a search in a string takes microseconds.
        let octets = name.asciiLowercased.utf8
        return octets.contains(UInt8(ascii: "."))
            || octets.indices.contains { octets[$0...].starts(with: "vlan".utf8) }
    }

    /// `lo`, `lo0`, `lo:1`.
    private static func isLoopback(_ name: String) -> Bool {
        name.hasPrefix("lo") && name.dropFirst(2).allSatisfy { $0.isNumber || $0 == ":" }
    }
}
