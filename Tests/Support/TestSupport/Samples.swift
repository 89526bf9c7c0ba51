import Glibc

private let wantsAll = getenv("PIPAM_SEEDS").map { String(cString: $0) } == "all"

/// The seeds of a property test that takes long: a quarter of them, or all with `PIPAM_SEEDS=all`,
/// as in `make test-long`.
package func seeds(_ all: ClosedRange<UInt64>) -> [UInt64] {
    Array(all.prefix(wantsAll ? all.count : (all.count + 3) / 4))
}

/// The inputs of another test that takes long: every fifth, or all of them as with `seeds`.
package func sampled<Input>(_ all: some Sequence<Input>) -> [Input] {
    all.enumerated().filter { wantsAll || $0.offset % 5 == 0 }.map(\.element)
}
