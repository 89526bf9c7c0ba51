package import Inventory

/// The zones that secondaries may copy.
package enum TransferOffer: Hashable, Sendable {
    case all(except: Set<DomainName>)
    /// A zone that is added later is not among them.
    case only(Set<DomainName>)

    /// Whether secondaries may copy this zone.
    package func includes(_ apex: DomainName) -> Bool {
        switch self {
        case .all(let exceptions): !exceptions.contains(apex)
        case .only(let apexes): apexes.contains(apex)
        }
    }
}
