package import Inventory

/// An address and a MAC address that were heard together on a bridge.
package struct BridgeSighting: Hashable, Sendable {
    package let address: IPAddress
    package let mac: MACAddress
    /// It was heard in a reply, which a router may send for others.
    package let isReply: Bool
    /// The frame had a VLAN tag; the kernel does not tell which.
    package let wasTagged: Bool

    package init(_ address: IPAddress, mac: MACAddress, isReply: Bool, wasTagged: Bool = false) {
        self.address = address
        self.mac = mac
        self.isReply = isReply
        self.wasTagged = wasTagged
    }
}

/// What the observer has to do on the host's bridges.
package struct BridgeOrders: Hashable, Sendable {
    /// One ARP request for each of some addresses.
    package struct Scan: Hashable, Sendable {
        /// Tells scans apart: the observer carries out each one once.
        package let number: UInt64
        package let link: String
        /// The host's own address on that link.
        package let sender: IPAddress
        package let targets: AddressRange

        /// The most addresses in one order.
        package static let targetLimit = 256

        package init(number: UInt64, link: String, sender: IPAddress, targets: AddressRange) {
            self.number = number
            self.link = link
            self.sender = sender
            self.targets = targets
        }
    }

    /// The names of the bridges to listen on. Those that the host lacks are left out.
    package var bridges: [String] = []
    package var scan: Scan?

    /// The most names in `bridges`.
    package static let nameLimit = 8_192

    /// Nothing to do.
    package init() {}
}

/// The end of a scan.
package struct ScanAnswers: Hashable, Sendable {
    package let number: UInt64
    package let answers: [BridgeSighting]
    /// Why it could not be carried out; empty if it was.
    package let problem: String
}
