package import TestSupport

extension SeededRandom {
    /// Random numbers for one purpose. If one part of a run needs more of them, the others still
    /// get the same ones, so that a run changes little while code changes.
    package static func stream(seed: UInt64, _ purpose: String) -> SeededRandom {
        var digest = Digest()
        digest.add(seed)
        digest.add(purpose)
        return SeededRandom(seed: digest.value)
    }

    /// True in so many of a million cases on average.
    package mutating func chance(_ perMillion: Int) -> Bool {
        perMillion > 0 && Int.random(in: 0..<1_000_000, using: &self) < perMillion
    }

    package mutating func number(_ range: ClosedRange<Int>) -> Int {
        Int.random(in: range, using: &self)
    }

    /// Mostly small and sometimes many times as large, as delays are: about `mean` on average,
    /// never more than 16 times that. Whole numbers only, so that all platforms give the same.
    package mutating func longTailed(mean: Int64) -> Int64 {
        guard mean > 0 else { return 0 }
        // One in four gets a scale that is twice as large, and so on.
        var scale = mean
        while scale < 8 * mean, oneIn(4) { scale *= 2 }
        return Int64.random(in: 0...2 * scale, using: &self) * 2 / 3
    }
}
