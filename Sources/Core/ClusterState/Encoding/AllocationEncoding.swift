import ClusterMessages
import Inventory
import Planning

extension AllocatedAddress {
    init(_ message: MessageAllocatedAddress) throws(ClusterStateError) {
        self.init(
            object: message.object,
            address: try FieldReading.address(message.address, "allocated_address.address"))
    }

    var message: MessageAllocatedAddress {
        var message = MessageAllocatedAddress()
        message.object = object
        message.address = address.description
        return message
    }
}

extension Allocation {
    init(_ message: MessageAllocation) throws(ClusterStateError) {
        self.init(
            number: message.number, server: message.server, pool: try ClaimPool(message.pool),
            key: try ClaimKey(message.key), sinceSeconds: message.sinceSeconds)
        created = message.hasMade ? try AllocatedAddress(message.made) : nil
        isBeingRemoved = message.isEnding
    }

    var message: MessageAllocation {
        var message = MessageAllocation()
        message.number = number
        message.server = server
        message.pool = pool.message
        message.key = key.message
        message.sinceSeconds = sinceSeconds
        if let created { message.made = created.message }
        message.isEnding = isBeingRemoved
        return message
    }
}

extension AllocationStep {
    init(_ message: MessageAllocationStep) throws(ClusterStateError) {
        switch message.step {
        case .begin(let allocation): self = .begin(try Allocation(allocation))
        case .keep(let keep):
            self = .keep(
                keep.number, try AllocatedAddress(keep.made), try ClaimRequest(keep.request))
        case .end(let list): self = .end(list.numbers)
        case .forget(let list): self = .forget(list.numbers)
        case nil: throw .unknownCommand
        }
    }

    var message: MessageAllocationStep {
        var message = MessageAllocationStep()
        switch self {
        case .begin(let allocation): message.begin = allocation.message
        case .keep(let number, let made, let request):
            message.keep.number = number
            message.keep.made = made.message
            message.keep.request = request.message
        case .end(let numbers): message.end.numbers = numbers
        case .forget(let numbers): message.forget.numbers = numbers
        }
        return message
    }
}

// MARK: - Snapshots

extension ReplicatedState {
    /// The allocations, for a snapshot.
    var allocationRecords: [SnapshotRecord] {
        allocations.map { .allocation($0.message) }
    }

    /// Loads an allocation from a snapshot.
    mutating func restore(_ message: MessageAllocation) throws(ClusterStateError) {
        let allocation = try Allocation(message)
        guard claimStore.allocations[allocation.number] == nil else {
            throw .invalidValue(field: "snapshot.allocations")
        }
        claimStore.allocations.put(allocation)
    }
}
