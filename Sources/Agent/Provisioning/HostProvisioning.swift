package import AddressAllocation
import ClusterState
package import Inventory
import Records
package import SmartProxy
package import StateStorage
import Threads
import Zones

/// Makes records and addresses for hosts that Foreman sets up. They are in the replicated state, so
/// Foreman can ask the Smart Proxy of any agent.
package struct HostProvisioning: ProvisioningService {
    let claims: AddressClaims
    let stateStore: StateStore
    /// The networks in this host's `[smart_proxy]`.
    let configured: [Network]
    /// The leases of this host's DHCP server.
    let leases: DHCPLeaseFiles
    /// Checks whether a device answers at an address; `nil` if that is disabled.
    let probe: DeviceProbe?
    let routers: RecentList<IPAddress>
    /// How long a deletion waits for IPAM servers, and a renewal for the removal of its former row.
    var serverTimeout = Duration.seconds(10)

    /// Creates the service. Its data are all replicated, since two agents may be asked at once.
    ///
    /// - Parameter routers: reads the routers that this host uses.
    package init(
        claims: AddressClaims, stateStore: StateStore, configured: [Network],
        leases: DHCPLeaseFiles,
        probe: DeviceProbe?,
        routers: @escaping @Sendable () -> [IPAddress]
    ) {
        self.claims = claims
        self.stateStore = stateStore
        self.configured = configured
        self.leases = leases
        self.probe = probe
        self.routers = RecentList(keptFor: .seconds(5), read: routers)
    }

    /// How long to wait until a change is signed.
    private static let timeout = Duration.seconds(30)

    /// Submits a command, and waits until this node shows its effect.
    func submit(_ body: Command.Body) async throws(ProvisioningError) -> Outcome {
        try await submit([body]).outcomes.first ?? .done
    }

    /// Submits commands that are applied together, and returns their receipt.
    func submit(_ bodies: [Command.Body]) async throws(ProvisioningError) -> Receipt {
        let receipt: Receipt
        do throws(StateStoreError) {
            receipt = try await stateStore.submit(bodies, atSeconds: WallClock.nowSeconds())
        } catch {
            throw .unavailable("\(error)")
        }
        if let problem = await stateStore.publishingProblem {
            throw .unavailable("the name server of this host does not see changes: \(problem)")
        }
        return receipt
    }

    /// Reads the state after everything that any node committed before the call.
    func read<Value: Sendable>(
        _ body: @Sendable (borrowing ReplicatedState) -> Value
    ) async throws(ProvisioningError) -> Value {
        do throws(StateStoreError) {
            try await stateStore.catchUp()
        } catch {
            throw .unavailable("\(error)")
        }
        return await stateStore.read(body)
    }
}

// MARK: - Records

extension HostProvisioning {
    package func make(_ record: HostRecord, for requester: String) async throws(ProvisioningError) {
        let key = try await key(of: record.kind, record.subject)
        let data = record.data
        let outcome = try await submit(
            .provisionRecord(RecordProvision(key, data: data, requester: requester)))
        if let refusal = outcome.refusal { throw Self.error(refusal, at: key) }
        // A signed zone serves the record only after the leader has signed it. A guest's own set
        // goes first, until the guest has the new name or address.
        let isSeen = await stateStore.wait(within: Self.timeout) { state in
            state.zones.servedSet(key)?.data.contains(data) ?? false
                || !(state.zones.set(key)?.data.contains(data) ?? true)
        }
        guard isSeen else { throw .unavailable("\(key) is not signed yet") }
    }

    package func remove(
        _ kind: HostRecord.Kind, of subject: HostRecord.Subject, for requester: String
    ) async throws(ProvisioningError) {
        let key = try await key(of: kind, subject)
        let outcome = try await submit(
            .provisionRecord(RecordProvision(key, data: nil, requester: requester)))
        if let refusal = outcome.refusal { throw Self.error(refusal, at: key) }
    }

    /// The record set of a request. For an address, it is in the reverse zone that has its name.
    private func key(
        of kind: HostRecord.Kind, _ subject: HostRecord.Subject
    ) async throws(ProvisioningError) -> RecordSetKey {
        switch subject {
        case .name(let name): return RecordSetKey(owner: name, type: kind.recordType)
        case .address(let address):
            guard let owner = await stateStore.read({ $0.zones.pointerOwner(of: address) }) else {
                throw .unknownZone("\(address)")
            }
            return RecordSetKey(owner: owner, type: kind.recordType)
        }
    }

    private static func error(_ refusal: Refusal, at key: RecordSetKey) -> ProvisioningError {
        refusal.reason == .unknownZone ? .unknownZone("\(key.owner)") : error(refusal)
    }

    static func error(_ refusal: Refusal) -> ProvisioningError {
        switch refusal.reason {
        case .held, .inUse, .excluded: .taken("\(refusal)")
        case .recordsExist: .interfaceTaken("\(refusal)")
        case .noRecord, .noClaim: .notFound("\(refusal)")
        case .levelUnsupported, .claimsFull, .recordsFull: .unavailable("\(refusal)")
        default: .unusable("\(refusal)")
        }
    }
}

extension HostRecord.Kind {
    fileprivate var recordType: RecordType {
        switch self {
        case .a: .a
        case .aaaa: .aaaa
        case .cname: .cname
        case .ptr: .ptr
        case .srv: .srv
        }
    }
}

extension HostRecord {
    fileprivate var kind: Kind {
        switch self {
        case .address(_, .v4): .a
        case .address(_, .v6): .aaaa
        case .alias: .cname
        case .pointer: .ptr
        case .service: .srv
        }
    }

    fileprivate var subject: Subject {
        switch self {
        case .address(let name, _), .alias(let name, _), .service(let name, _, _, _, _):
            .name(name)
        case .pointer(let address, _): .address(address)
        }
    }

    /// The record's data in wire format.
    fileprivate var data: [UInt8] {
        switch self {
        case .address(_, let address): address.octets
        case .alias(_, let target), .pointer(_, let target): target.wire
        case .service(_, let priority, let weight, let port, let target):
            [priority, weight, port].flatMap {
                [UInt8($0 >> 8), UInt8(truncatingIfNeeded: $0)]
            } + target.wire
        }
    }
}
