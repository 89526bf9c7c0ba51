package import Inventory
package import Records

/// A change to one zone, which name servers, journals and providers have to apply.
package enum ZoneChange: Hashable, Sendable {
    /// The zone is new or was rebuilt. `sets` is unordered, and replaces all previous content.
    case replaced(apex: DomainName, sets: [RecordSet])
    /// Some sets changed. The SOA set is always among the changed ones.
    case updated(ZoneDifference)
    /// Some sets changed in a zone that is served signed. Name servers wait until `signed` reports
    /// it; providers, which sign for themselves or not at all, get it at once.
    case drafted(ZoneDifference)
    /// Drafted changes were signed, or signatures renewed: name servers serve the result.
    case signed(ZoneDifference)
    /// The zone is gone.
    case removed(apex: DomainName)

    package var apex: DomainName {
        switch self {
        case .replaced(let apex, _), .removed(let apex): apex
        case .updated(let difference), .drafted(let difference), .signed(let difference):
            difference.apex
        }
    }
}

/// The changes from one version of a zone to the next.
package struct ZoneDifference: Hashable, Sendable {
    package let apex: DomainName
    /// Sets that no longer exist, in canonical order.
    package let removed: [RecordSetKey]
    /// Sets that are new or have other data or another TTL, in canonical order.
    package let changed: [RecordSet]
    /// The former versions of removed and changed sets, without the SOA, in canonical order. Empty
    /// in `ZoneChange.signed`.
    package let former: [RecordSet]

    package init(
        apex: DomainName, removed: [RecordSetKey], changed: [RecordSet], former: [RecordSet] = []
    ) {
        self.apex = apex
        self.removed = removed
        self.changed = changed
        self.former = former
    }
}
