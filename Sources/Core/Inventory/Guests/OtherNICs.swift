extension GuestInterface {
    /// The prefix of the keys of NICs that are not a netN of the Proxmox configuration.
    private static let otherPrefix = "other:"

    /// A NIC that the guest reports and Proxmox's configuration does not have as a netN, such as
    /// one that is passed through.
    package init(otherNIC name: String, mac: MACAddress) {
        let short = String(decoding: name.asciiLowercased.utf8.prefix(48), as: UTF8.self)
        self.init(key: Self.otherPrefix + short)
        self.mac = mac
        guestName = name
    }

    /// Whether the NIC is not a netN of the Proxmox configuration, such as a passed-through one.
    package var isOtherNIC: Bool { key.utf8.starts(with: Self.otherPrefix.utf8) }
}
