/// Limits the addresses for which one guest gets names. Each costs time and memory on every node,
/// and a guest with thousands is misconfigured or wants to take others' addresses.
package enum AddressLimit {
    /// The maximum number of named addresses per guest: enough for two /24 networks.
    package static let count = 512

    /// Drops the addresses above the limit. Those inside a mapping are kept before others, and
    /// older ones before newer ones, so that a flood of new addresses removes no name.
    ///
    /// `excessive` is how many addresses counted before, if that was above the limit.
    static func apply(
        to verdicts: [AddressVerdict], under policy: NamingPolicy,
        firstSeen: (ScopedAddress) -> UInt64
    ) -> (kept: [AddressVerdict], excessive: Int?) {
        guard verdicts.count > count else { return (verdicts, nil) }
        let counted = verdicts.indices.filter { !verdicts[$0].isWithheld }
        guard counted.count > count else { return (verdicts, nil) }
        let order = counted.map { index in
            let address = verdicts[index].address
            return (policy.mapping(for: address) == nil ? 1 : 0, firstSeen(address), index)
        }
        let excess = Set(order.sorted { $0 < $1 }.dropFirst(count).map(\.2))
        let kept = verdicts.indices.filter { !excess.contains($0) }.map { verdicts[$0] }
        return (kept, counted.count)
    }
}

extension AddressVerdict {
    fileprivate var isWithheld: Bool {
        if case .withheld = outcome { true } else { false }
    }
}
