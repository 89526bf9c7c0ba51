import Records

/// Everything that any resolver may have of one zone and of its DS records. It sees only what is
/// served, and judges it as RFC 4035 section 5 does, apart from the arithmetic of signatures.
struct ValidatingCache {
    /// How far a secondary may lag, in seconds.
    let lagSeconds: UInt64
    private var served: Set<RecordSet> = []
    /// Sets that are no longer served, with the time at which the last cache drops them.
    private var former: [RecordSet: UInt64] = [:]
    /// The key tag in the parent's DS record; `nil` if it has none.
    private(set) var delegation: UInt16?
    private var formerDelegations: [UInt16: UInt64] = [:]

    init(lagSeconds: UInt64) {
        self.lagSeconds = lagSeconds
    }

    /// The zone is served with these sets from now on.
    mutating func serve(_ sets: [RecordSet], atSeconds now: UInt64) {
        for set in served.subtracting(sets) {
            former[set] = now + lagSeconds + UInt64(set.ttlSeconds)
        }
        served = Set(sets)
    }

    /// The parent replaces or removes its DS record.
    mutating func delegate(to tag: UInt16?, ttlSeconds: UInt32, atSeconds now: UInt64) {
        if let delegation { formerDelegations[delegation] = now + UInt64(ttlSeconds) }
        delegation = tag
    }

    /// Why some resolver may reject the zone now; `nil` if none does.
    mutating func fault(atSeconds now: UInt64) -> String? {
        former = former.filter { $0.value > now }
        let tags =
            formerDelegations.filter { $0.value > now }.map(\.key) + [delegation].compactMap(\.self)
        guard !tags.isEmpty else { return nil }
        let sets = Array(served) + former.keys
        for keys in sets where keys.key.type == .dnskey {
            let algorithms = Dictionary(keys.data.map { (Self.tag(ofKey: $0), $0[3]) }) { $1 }
            for tag in tags where algorithms[tag] == nil || !Self.signers(keys).contains(tag) {
                return "the DS record names \(tag), and the keys are \(algorithms)"
            }
            for set in sets where set.key.type != .dnskey {
                let usable = Set(Self.signers(set).compactMap { algorithms[$0] })
                guard usable != Set(algorithms.values) else { continue }
                return "\(set.key) is signed by \(Self.signers(set)), the keys are \(algorithms)"
            }
        }
        return nil
    }

    /// The key tags in a set's signatures (RFC 4034 section 3.1).
    private static func signers(_ set: RecordSet) -> [UInt16] {
        set.signatures.map { UInt16($0[16]) << 8 | UInt16($0[17]) }
    }

    /// RFC 4034 appendix B.
    private static func tag(ofKey data: [UInt8]) -> UInt16 {
        let sum = data.enumerated().reduce(0) {
            $0 + Int($1.element) << ($1.offset % 2 == 0 ? 8 : 0)
        }
        return UInt16(truncatingIfNeeded: sum + sum >> 16)
    }
}
