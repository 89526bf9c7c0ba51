package import Inventory

extension CIDR {
    /// The range from the network's first address to its last.
    package var addresses: ClosedRange<IPAddress> {
        switch network {
        case .v4(let first):
            return
                network...IPAddress.v4(
                    IPv4Address(bits: first.bits | UInt32.max >> UInt32(prefixLength)))
        case .v6(let first):
            let high = UInt64.max >> UInt64(prefixLength)
            let low = UInt64.max >> UInt64(max(0, prefixLength - 64))
            return
                network...IPAddress.v6(
                    IPv6Address(high: first.high | high, low: first.low | low))
        }
    }
}
