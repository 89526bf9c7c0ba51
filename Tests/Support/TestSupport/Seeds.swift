import Glibc

/// The seeds of a property test that takes long: a quarter of them, or all with `PIPAM_SEEDS=all`,
/// as in `make test-long`.
package func seeds(_ all: ClosedRange<UInt64>) -> [UInt64] {
    let wantsAll = getenv("PIPAM_SEEDS").map { String(cString: $0) } == "all"
    return Array(all.prefix(wantsAll ? all.count : (all.count + 3) / 4))
}
