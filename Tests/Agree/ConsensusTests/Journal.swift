import Synchronization

@testable import Consensus

/// All commands that were ever applied, in order.
actor Journal: StateMachine {
    /// The command after which a snapshot is needed at once.
    static let urgent: [UInt8] = [255, 255, 255]

    private(set) var commands: [[UInt8]] = []
    private(set) var index: UInt64 = 0
    private(set) var restored: [UInt64] = []
    private var waiting: [(count: Int, CheckedContinuation<Void, Never>)] = []

    func apply(_ entries: [CommittedEntry]) -> SnapshotNeed {
        for entry in entries {
            precondition(entry.index == index + 1, "entry \(entry.index) after \(index)")
            index = entry.index
            if case .command(let octets) = entry.content { commands.append(octets) }
        }
        wake()
        return commands.last == Self.urgent ? .now : .whenDue
    }

    func capture() -> SnapshotCapture? {
        let chunks = Mutex(commands.map { [UInt8($0.count)] + $0 }[...])
        return SnapshotCapture(appliedIndex: index) { chunks.withLock { $0.popFirst() } }
    }

    func restore(
        _ descriptor: SnapshotDescriptor, nextChunk: @escaping @Sendable () throws -> [UInt8]?
    ) throws {
        var octets: [UInt8] = []
        while let chunk = try nextChunk() { octets += chunk }
        commands = []
        var rest = octets[...]
        while let count = rest.popFirst() {
            commands.append(Array(rest.prefix(Int(count))))
            rest = rest.dropFirst(Int(count))
        }
        index = descriptor.index
        restored.append(index)
        wake()
    }

    private func wake() {
        for (count, waiter) in waiting where commands.count >= count { waiter.resume() }
        waiting.removeAll { commands.count >= $0.count }
    }

    func wait(for count: Int) async {
        guard commands.count < count else { return }
        await withCheckedContinuation { waiting.append((count, $0)) }
    }
}
