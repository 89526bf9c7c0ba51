/// The answer of `POST /v1/networks/scan`.
package struct NetworkScanAnswer: Codable, Hashable, Sendable {
    /// A device that answered, and is neither a guest nor a host.
    /// - Name: ScannedDevice
    package struct Device: Codable, Hashable, Sendable {
        /// The address that it answered for.
        package let address: String
        /// Its MAC address.
        package let mac: String
        /// The guest that has this MAC address, such as "apps (VM 101)"; missing if none has.
        package let behind: String?
        /// The maker that has registered the MAC address of a device, or "private address";
        /// missing if that is not known.
        package var vendor: String?
        /// The router's name for it at the last scan, which anybody may have chosen; missing if
        /// this host knows none.
        package var reportedName: String?

        package init(address: String, mac: String, behind: String? = nil) {
            self.address = address
            self.mac = mac
            self.behind = behind
        }
    }

    /// The log index of the state that has these devices.
    package let index: UInt64
    /// The network.
    package let prefix: String
    /// The host that sent the ARP requests.
    package let host: String
    /// The sender address of the ARP requests.
    package let sender: String
    /// How many addresses were asked for, up to the end of this step.
    package var asked = 0
    /// How many addresses the network has.
    package var total = 0
    /// Where the next step begins; missing after the last one.
    package var next: String?
    /// The devices of this step that are neither guests nor hosts.
    package var devices: [Device] = []
    /// MAC addresses that answer for too many addresses, and are not recorded.
    package var proxies: [String] = []

    package init(index: UInt64, prefix: String, host: String, sender: String) {
        self.index = index
        self.prefix = prefix
        self.host = host
        self.sender = sender
    }

    /// This step with the devices of the steps before it.
    package func joined(with earlier: Self?) -> Self {
        var all = self
        all.devices = ((earlier?.devices ?? []) + devices).filter { !proxies.contains($0.mac) }
        return all
    }
}
