import Inventory

/// A configuration's netN and ipconfigN (PVE::QemuServer::Network, PVE::LXC::Config).
enum NetworkDevices {
    /// The keys of each device: N is 0...31.
    private static let keys = (0..<32).map { (device: "net\($0)", cloudInit: "ipconfig\($0)") }

    /// The interfaces, sorted by key, each with the addresses that the configuration gives it.
    static func interfaces(in members: [String: String], kind: Guest.Kind) -> [GuestInterface] {
        let present = configuredInterfaces(in: members, kind: kind)
        let prefix = GuestConfigurationFile.nextPrefix
        let changes = members.filter { $0.key.hasPrefix(prefix) }
            .map { (String($0.key.dropFirst(prefix.count)), $0.value) }
        guard !changes.isEmpty else { return present }
        let next = configuredInterfaces(in: members.merging(changes) { $1 }, kind: kind)
        let keys = present.map(\.key)
        return present.map { interface in
            // The first NIC stands in for those that the guest does not have yet.
            let own = next.filter { (keys.contains($0.key) ? $0.key : keys[0]) == interface.key }
            var interface = interface
            interface.nextAddresses = own.flatMap(\.addresses)
                .map(\.address.address).filter { !interface.has($0) }.sorted()
            return interface
        }
    }

    private static func configuredInterfaces(in members: [String: String], kind: Guest.Kind)
        -> [GuestInterface]
    {
        // A network configuration of the operator's own replaces every ipconfigN.
        let isCustom = PropertyString(members["cicustom"] ?? "")["network"] != nil
        let hasCloudInit = kind == .qemu && !isCustom && Self.hasCloudInit(members)
        let interfaces = keys.compactMap { key -> GuestInterface? in
            guard let text = members[key.device] else { return nil }
            let properties = PropertyString(text)
            var interface = interface(key: key.device, properties, kind: kind)
            switch kind {
            case .lxc:
                interface.addresses = containerAddresses(properties)
                interface.gateways = gateways(properties)
                interface.usesDHCP = properties["ip"] == "dhcp"
            case .qemu where hasCloudInit:
                let requested = members[key.cloudInit] ?? ""
                interface.addresses = cloudInitAddresses(PropertyString(requested))
                interface.usesDHCP = PropertyString(requested)["ip"] == "dhcp"
                if !interface.addresses.isEmpty {
                    interface.gateways = gateways(PropertyString(requested))
                }
            case .qemu:
                break
            }
            return interface
        }
        return interfaces.sorted { $0.key < $1.key }
    }

    /// The families that a container's interfaces get by DHCP, by key; none without any.
    static func leasedFamilies(in members: [String: String]) -> [String: [AddressFamily]] {
        keys.reduce(into: [:]) { found, key in
            guard let properties = members[key.device].map({ PropertyString($0) }) else { return }
            for (option, family) in [("ip", AddressFamily.ipv4), ("ip6", .ipv6)]
            where properties[option] == "dhcp" {
                found[key.device, default: []].append(family)
            }
        }
    }

    private static func interface(
        key: String, _ properties: PropertyString, kind: Guest.Kind
    ) -> GuestInterface {
        var interface = GuestInterface(key: key)
        let mac = kind == .lxc ? properties["hwaddr"] : vmMAC(properties)
        interface.mac = mac.flatMap { MACAddress($0) }.flatMap { $0.isMulticast ? nil : $0 }
        if kind == .lxc { interface.guestName = properties["name"]?.cut(toOctets: Bounds.text) }
        interface.bridge = properties["bridge"]?.cut(toOctets: Bounds.text)
        interface.vlan = properties["tag"].flatMap { Int($0) }.flatMap { VLANID($0) }
        interface.isLinkDown = properties["link_down"].flatMap { Flag.read($0) } ?? false
        return interface
    }

    /// The MAC address in `virtio=BC:...` or `model=virtio,macaddr=BC:...`; `nil` if there is none,
    /// in which case the VM gets another at each start.
    private static func vmMAC(_ properties: PropertyString) -> String? {
        if let mac = properties["macaddr"] { return mac }
        return properties.pairs.first { isModel($0.key) }?.value
    }

    private static func isModel(_ key: String) -> Bool {
        switch key {
        case "virtio", "e1000", "e1000e", "ne2k_isa", "ne2k_pci", "pcnet", "rtl8139", "vmxnet3":
            true
        default:
            key.hasPrefix("e1000-") || key.hasPrefix("i8255")
        }
    }

    // MARK: Addresses

    private static func containerAddresses(_ properties: PropertyString) -> [GuestAddress] {
        [literal(properties["ip"], family: .ipv4), literal(properties["ip6"], family: .ipv6)]
            .compactMap { $0 }.map { GuestAddress($0, origin: .configured) }.sorted()
    }

    /// The addresses that cloud-init sets. Proxmox ignores the whole value if a gateway has no
    /// address of its family, or an address no prefix (PVE::QemuServer::Cloudinit).
    private static func cloudInitAddresses(_ properties: PropertyString) -> [GuestAddress] {
        var addresses: [GuestAddress] = []
        for (key, gateway, family) in [("ip", "gw", AddressFamily.ipv4), ("ip6", "gw6", .ipv6)] {
            let text = properties[key]
            let address = literal(text, family: family)
            let isWord = text == nil || text == "dhcp" || (text == "auto" && family == .ipv6)
            guard address != nil || isWord else { return [] }
            guard address != nil || properties[gateway] == nil else { return [] }
            if let address { addresses.append(GuestAddress(address, origin: .cloudInit)) }
        }
        return addresses.sorted()
    }

    private static func gateways(_ properties: PropertyString) -> [IPAddress] {
        ["gw", "gw6"].compactMap { key in properties[key].flatMap { IPAddress($0) } }.sorted()
    }

    /// Parses a static address with prefix length of this family; `nil` for "dhcp" and the like.
    private static func literal(_ text: String?, family: AddressFamily) -> InterfaceAddress? {
        guard let address = text.flatMap({ InterfaceAddress($0) }),
            address.address.family == family
        else { return nil }
        return address
    }

    private static func hasCloudInit(_ members: [String: String]) -> Bool {
        members.contains { key, value in
            let isDrive = ["ide", "scsi", "sata"].contains { bus in
                key.hasPrefix(bus) && Int(key.dropFirst(bus.count)) != nil
            }
            guard isDrive else { return false }
            let drive = PropertyString(value)
            return (drive["file"] ?? drive.bare).map(isCloudInit) ?? false
        }
    }

    /// `local-lvm:vm-100-cloudinit`, `local:100/vm-100-cloudinit.qcow2`, or `local:cloudinit` until
    /// the volume is made (PVE::QemuServer::Drive, drive_is_cloudinit). Another file with this word
    /// in its name does not count.
    private static func isCloudInit(volume: String) -> Bool {
        guard let start = volume.lastIndex(where: { $0 == ":" || $0 == "/" }) else { return false }
        var name = volume[volume.index(after: start)...]
        if let dot = name.lastIndex(of: "."), formats.contains(name[name.index(after: dot)...]) {
            name = name[..<dot]
        }
        guard name != "cloudinit" else { return true }
        let parts = name.split(separator: "-", omittingEmptySubsequences: false)
        return parts.count == 3 && parts[0] == "vm" && parts[2] == "cloudinit"
            && !parts[1].isEmpty && parts[1].utf8.allSatisfy { (0x30...0x39).contains($0) }
    }

    private static let formats: Set<Substring> = ["raw", "qcow", "qcow2", "qed", "vmdk", "cloop"]
}
