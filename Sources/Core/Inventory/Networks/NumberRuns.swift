/// A set of integers, stored as sorted ranges of consecutive values ("runs"), so that the next free
/// number is found without scanning the used ones.
///
/// The runs are in blocks of at most `blockSize`: changing one moves a block and not all of them.
package struct NumberRuns: Sendable {
    private static let blockSize = 256
    private var blocks: [[ClosedRange<UInt128>]] = []

    package init() {}

    package var isEmpty: Bool { blocks.isEmpty }

    /// The place of the last run that begins at or before a number.
    private func place(of number: UInt128) -> (block: Int, run: Int)? {
        let block = blocks.partitionPoint { $0[0].lowerBound <= number } - 1
        guard block >= 0 else { return nil }
        return (block, blocks[block].partitionPoint { $0.lowerBound <= number } - 1)
    }

    /// Whether the number is in the set; costs two binary searches.
    package func contains(_ number: UInt128) -> Bool { run(containing: number) != nil }

    /// The first number from `number` on that is not in the set; `nil` if all to the last are.
    package func firstFree(from number: UInt128) -> UInt128? {
        guard let run = run(containing: number) else { return number }
        return run.upperBound == .max ? nil : run.upperBound + 1
    }

    /// The first run that begins behind a number; `nil` if there is none.
    package func firstRun(after number: UInt128) -> ClosedRange<UInt128>? {
        guard let place = place(of: number) else { return blocks.first?.first }
        return blocks[place.block].dropFirst(place.run + 1).first
            ?? blocks.dropFirst(place.block + 1).first?.first
    }

    /// The parts of a range that are in the set, in order.
    package func runs(in range: ClosedRange<UInt128>) -> [ClosedRange<UInt128>] {
        let start = place(of: range.lowerBound) ?? (0, 0)
        var found: [ClosedRange<UInt128>] = []
        for block in start.block..<blocks.count {
            for run in blocks[block].dropFirst(block == start.block ? start.run : 0) {
                guard run.lowerBound <= range.upperBound else { return found }
                if run.overlaps(range) { found.append(run.clamped(to: range)) }
            }
        }
        return found
    }

    /// The numbers that lie in a network as its addresses, sorted.
    package func addresses(in pool: ClaimPool) -> [ScopedAddress] {
        let space = pool.space
        return runs(in: pool.subnet.numbers).joined().map {
            ScopedAddress(space.address($0), in: pool.routingDomain)
        }
    }

    /// The numbers that another set has too, as addresses, sorted.
    package func addresses(alsoIn other: NumberRuns, of space: AddressSpace) -> [ScopedAddress] {
        other.blocks.joined().flatMap(runs).joined().map {
            ScopedAddress(space.address($0), in: space.routingDomain)
        }
    }

    /// Adds a number, unless the set has it already.
    package mutating func insert(_ number: UInt128) {
        guard !contains(number) else { return }
        let left = number > 0 ? run(containing: number - 1) : nil
        let right = number < .max ? run(containing: number + 1) : nil
        // The run on the left is looked up after this, since its place may change.
        if let right { removeRun(right.lowerBound) }
        let merged = (left?.lowerBound ?? number)...(right?.upperBound ?? number)
        if let left, let place = place(of: left.lowerBound) {
            blocks[place.block][place.run] = merged
        } else {
            insertRun(merged)
        }
    }

    /// Removes a number, if the set has it.
    package mutating func remove(_ number: UInt128) {
        guard let run = run(containing: number) else { return }
        removeRun(run.lowerBound)
        if run.lowerBound < number { insertRun(run.lowerBound...number - 1) }
        if number < run.upperBound { insertRun(number + 1...run.upperBound) }
    }

    private func run(containing number: UInt128) -> ClosedRange<UInt128>? {
        guard let place = place(of: number) else { return nil }
        let run = blocks[place.block][place.run]
        return run.contains(number) ? run : nil
    }

    private mutating func insertRun(_ run: ClosedRange<UInt128>) {
        guard !blocks.isEmpty else {
            blocks = [[run]]
            return
        }
        let block = place(of: run.lowerBound)?.block ?? 0
        let index = blocks[block].partitionPoint { $0.lowerBound <= run.lowerBound }
        blocks[block].insert(run, at: index)
        guard blocks[block].count > Self.blockSize else { return }
        let tail = Array(blocks[block][(Self.blockSize / 2)...])
        blocks[block].removeSubrange((Self.blockSize / 2)...)
        blocks.insert(tail, at: block + 1)
    }

    private mutating func removeRun(_ lowerBound: UInt128) {
        guard let place = place(of: lowerBound) else { return }
        blocks[place.block].remove(at: place.run)
        if blocks[place.block].isEmpty { blocks.remove(at: place.block) }
    }
}

extension Array {
    /// The index of the first element that does not meet a condition, by binary search. All
    /// elements before it must meet the condition, and none after it.
    package func partitionPoint(_ holds: (Element) -> Bool) -> Int {
        var low = 0
        var high = count
        while low < high {
            let middle = (low + high) / 2
            if holds(self[middle]) { low = middle + 1 } else { high = middle }
        }
        return low
    }
}

extension [ClosedRange<UInt128>] {
    /// The parts that lie within bounds, in order; those that touch or overlap are joined.
    package func joined(within bounds: ClosedRange<UInt128>) -> Self {
        var joined: Self = []
        let inside = filter(bounds.overlaps).map { $0.clamped(to: bounds) }
        for run in inside.sorted(by: { $0.lowerBound < $1.lowerBound }) {
            guard let last = joined.last,
                run.lowerBound == 0 || run.lowerBound - 1 <= last.upperBound
            else {
                joined.append(run)
                continue
            }
            joined[joined.count - 1] = last.lowerBound...Swift.max(last.upperBound, run.upperBound)
        }
        return joined
    }
}
