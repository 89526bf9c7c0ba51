package import Inventory

extension CIDR {
    /// The range from the network's first address to its last.
    package var addresses: ClosedRange<IPAddress> {
        network...AddressSpace(ScopedAddress(network)).address(numbers.upperBound)
    }
}
