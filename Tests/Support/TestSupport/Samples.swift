import Glibc

/// What `PIPAM_SEEDS` asks of the property tests.
package enum SeedChoice: Equatable, Sendable {
    case usual
    /// `all`, as in `make test-long`.
    case all
    /// One seed, or a range such as `1-400`.
    case range(ClosedRange<UInt64>)

    package static let current: SeedChoice = {
        let text = getenv("PIPAM_SEEDS").map { String(cString: $0) } ?? ""
        if text.isEmpty { return .usual }
        if text == "all" { return .all }
        let ends = text.split(separator: "-").compactMap { UInt64($0) }
        guard let first = ends.min(), let last = ends.max() else {
            fatalError("PIPAM_SEEDS is \(text); write all, a seed, or a range such as 1-400")
        }
        return .range(first...last)
    }()
}

/// The seeds of a slow property test: usually a quarter of `all`. Of a range in `PIPAM_SEEDS`, the
/// test takes as many as `all` has.
package func seeds(_ all: ClosedRange<UInt64>) -> [UInt64] {
    switch SeedChoice.current {
    case .usual: Array(all.prefix((all.count + 3) / 4))
    case .all: Array(all)
    case .range(let range): Array(range.prefix(all.count))
    }
}

/// The lengths or offsets at which a slow test damages its input: every fifth, or all of them if
/// `PIPAM_SEEDS` is set.
package func sampled(_ all: Range<Int>) -> [Int] {
    all.filter { SeedChoice.current != .usual || $0.isMultiple(of: 5) }
}
