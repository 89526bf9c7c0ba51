import Inventory

extension GuestReport {
    /// The report with the addresses that a neighbour table had before. They stay when the entry is
    /// gone or cannot be read. They go when the interface has another IPv4 address, or when the
    /// guest's own addresses are known.
    ///
    /// - `known`: the guest as it is in the state.
    func keepingNeighbours(of known: Guest?) -> GuestReport {
        guard case .unknown = addresses, let known, !known.hasBeenObserved else { return self }
        var report = self
        for index in report.guest.interfaces.indices where !report.guest.interfaces[index].hasIPv4 {
            let interface = report.guest.interfaces[index]
            let before = known.interfaces.first(where: interface.isSameCard)
            let kept = before?.addresses.filter { $0.origin == .neighbour } ?? []
            report.guest.interfaces[index].addresses = (interface.addresses + kept).sorted()
        }
        return report
    }
}

extension GuestInterface {
    /// Whether an IPv4 address is known, from any source.
    var hasIPv4: Bool { addresses.contains { $0.address.address.bitWidth == 32 } }
}
