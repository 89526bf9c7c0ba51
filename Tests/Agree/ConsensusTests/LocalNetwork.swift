import Synchronization

@testable import Consensus

/// Carries messages between hosts in this process.
final class LocalNetwork: Sendable {
    private struct State {
        var hosts: [ReplicaID: ReplicaHost] = [:]
        var cut: Set<ReplicaID> = []
    }
    private let state = Mutex(State())

    func add(_ host: ReplicaHost, as id: ReplicaID) { state.withLock { $0.hosts[id] = host } }
    func remove(_ id: ReplicaID) { state.withLock { $0.hosts[id] = nil } }
    func cut(_ id: ReplicaID, _ isCut: Bool) {
        state.withLock { state in
            if isCut { state.cut.insert(id) } else { state.cut.remove(id) }
        }
    }

    func host(_ id: ReplicaID, from sender: ReplicaID) -> ReplicaHost? {
        state.withLock { state in
            state.cut.contains(id) || state.cut.contains(sender) ? nil : state.hosts[id]
        }
    }
}

struct LocalTransport: PeerTransport {
    let id: ReplicaID
    let network: LocalNetwork

    func send(_ messages: [OutgoingMessage]) {
        for message in messages {
            network.host(message.receiver, from: id)?.received(message.octets, from: id)
        }
    }

    func sendSnapshot(
        to replica: ReplicaID, message: [UInt8], descriptor: SnapshotDescriptor, path: String
    ) async -> Bool {
        do {
            guard let host = network.host(replica, from: id) else { return false }
            let incoming = try host.receiveSnapshot(descriptor)
            let octets = try Scratch.octets(path)
            for start in stride(from: 0, to: octets.count, by: 1000) {
                try incoming.write(Array(octets[start..<min(start + 1000, octets.count)]))
            }
            try incoming.finish(message: message, from: id)
            return true
        } catch {
            return false
        }
    }
}
