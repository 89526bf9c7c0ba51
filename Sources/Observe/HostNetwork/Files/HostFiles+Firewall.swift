import ProxmoxGuests

extension HostFiles {
    /// Whether Proxmox's firewall drops the frames that a NIC sends from other MAC addresses: it is
    /// on for the cluster, the guest and the NIC, and `macfilter` is not switched off.
    ///
    /// - Parameter nic: the NIC's line in the guest's configuration.
    func filtersMACs(of vmid: UInt32, nic: String) -> Bool {
        let isOn = { (value: String?) in ![nil, "0", "no", "off", "false"].contains(value) }
        guard isOn(PropertyString(nic)["firewall"]), isOn(firewallOptions("cluster")["enable"])
        else {
            return false
        }
        let options = firewallOptions("\(vmid)")
        return isOn(options["enable"]) && isOn(options["macfilter"] ?? "1")
    }

    /// The section `[OPTIONS]` of a file of the firewall, in lower case.
    private func firewallOptions(_ name: String) -> [String: String] {
        let text = String(decoding: clusterFile("firewall/\(name).fw") ?? [], as: UTF8.self)
        let lines = text.lowercased().split(whereSeparator: \.isNewline).map { line in
            line.prefix { $0 != "#" }.filter { !$0.isWhitespace }
        }
        let section = lines.drop { $0 != "[options]" }.dropFirst().prefix { !$0.hasPrefix("[") }
        return section.reduce(into: [:]) { options, line in
            let sides = line.split(separator: ":", maxSplits: 1)
            if sides.count == 2 { options[String(sides[0])] = String(sides[1]) }
        }
    }
}
