import Inventory
import SmartProxy
import Synchronization

/// A cluster in memory, with one network of each address family.
final class FakeProvisioning: ProvisioningService {
    struct State {
        var records: [String: String] = [:]
        var reservations: [HostReservation] = []
        var noted: Set<IPAddress> = []
        var isFull = false
        var isSilent = false
    }

    let state = Mutex(State())
    static let leased = HostLease(
        mac: known(MACAddress(bits: 0x5254_00BB_0001)), address: known(IPAddress("192.168.50.101")),
        name: nil,
        endsSeconds: 1_795_910_400)

    private func check() throws(ProvisioningError) {
        if state.withLock({ $0.isSilent }) { throw .unavailable("no majority answers") }
    }

    private func key(_ name: DomainName) throws(ProvisioningError) -> String {
        let text = "\(name)"
        guard text.hasSuffix("example.com.") || text.hasSuffix("50.168.192.in-addr.arpa.") else {
            throw .unknownZone(text)
        }
        return text
    }

    func make(_ record: HostRecord, for requester: String) async throws(ProvisioningError) {
        try check()
        let (name, value): (String, String) =
            switch record {
            case .address(let name, let address):
                (try key(name) + (address.isIPv4 ? " A" : " AAAA"), "\(address)")
            case .alias(let name, let target): (try key(name) + " CNAME", "\(target)")
            case .pointer(let address, let name): ("\(address) PTR", "\(name)")
            case .service(let name, _, _, let port, _): (try key(name) + " SRV", "\(port)")
            }
        let former = state.withLock { state in
            defer { state.records[name] = state.records[name] ?? value }
            return state.records[name]
        }
        guard former == nil || former == value else { throw .taken(name) }
    }

    func remove(
        _ kind: HostRecord.Kind, of subject: HostRecord.Subject, for requester: String
    ) async throws(ProvisioningError) {
        let name: String =
            switch subject {
            case .name(let name): try key(name) + " \(kind.rawValue)"
            case .address(let address): "\(address) PTR"
            }
        let former = state.withLock { $0.records.removeValue(forKey: name) }
        guard former != nil else { throw .notFound("there is no record \(name)") }
    }

    func networksAtServers() -> [HostNetwork] { [] }

    func networks() async -> [HostNetwork] {
        var four = HostNetwork(known(CIDR("192.168.50.0/24")))
        four.range = known(IPAddress("192.168.50.40"))...known(IPAddress("192.168.50.60"))
        four.routers = [known(IPAddress("192.168.50.1"))]
        four.domainName = "example.com"
        four.group = "Lab / one"
        return [four, HostNetwork(known(CIDR("2001:db8::/64")))]
    }

    func reservations(
        in network: HostNetwork
    ) async throws(ProvisioningError) -> [HostReservation] {
        try check()
        return state.withLock { $0.reservations }
    }

    func leases(in network: HostNetwork) async throws(ProvisioningError) -> [HostLease] {
        [Self.leased]
    }

    func guests(at address: IPAddress) async -> [HostReservation] {
        guard address == IPAddress("192.168.50.7") else { return [] }
        return [
            HostReservation(
                mac: known(MACAddress(bits: 0xBC24_1100_0007)), address: address,
                options: ["name": "web7.example.com", "hostname": "web7.example.com"])
        ]
    }

    func offer(_ request: AddressRequest) async throws(ProvisioningError) -> IPAddress? {
        try check()
        guard !state.withLock({ $0.isFull }) else { return nil }
        return request.from
            ?? IPAddress(
                request.network.network.network.isIPv4 ? "192.168.50.40" : "2001:db8::2")
    }

    func reserve(
        _ reservation: HostReservation, in network: HostNetwork, for requester: String
    ) async throws(ProvisioningError) {
        let problem: ProvisioningError? = state.withLock { state in
            if state.reservations.contains(reservation) { return nil }
            if state.reservations.contains(where: { $0.mac == reservation.mac }) {
                return .interfaceTaken("\(reservation.mac)")
            }
            let other = state.reservations.first { $0.address == reservation.address }
            if let other, !reservation.relatedMACs.contains(other.mac) {
                return .taken("\(other.mac)")
            }
            state.reservations.append(reservation)
            return nil
        }
        if let problem { throw problem }
    }

    func free(
        _ subject: HostReservation.Subject, in network: HostNetwork, for requester: String
    ) async throws(ProvisioningError) {
        state.withLock { state in
            state.reservations.removeAll { reservation in
                switch subject {
                case .mac(let mac): reservation.mac == mac
                case .address(let address): reservation.address == address
                }
            }
        }
    }

    func isTaken(
        _ address: IPAddress, in network: HostNetwork
    ) async throws(ProvisioningError) -> Bool {
        try check()
        return state.withLock { $0.noted.contains(address) }
    }

    func register(
        _ address: IPAddress, in network: HostNetwork, for requester: String
    ) async throws(ProvisioningError) {
        guard state.withLock({ $0.noted.insert(address).inserted }) else {
            throw .taken("\(address)")
        }
    }

    func unregister(
        _ address: IPAddress, in network: HostNetwork, for requester: String
    ) async throws(ProvisioningError) {
        guard state.withLock({ $0.noted.remove(address) }) != nil else {
            throw .notFound("\(address)")
        }
    }

    func verifiedName(of address: String) async throws(ProvisioningError) -> String {
        guard address == "127.0.0.1" else { throw .notFound("no name is known for \(address)") }
        return "foreman.example.com"
    }
}

/// Unwraps a value that a test writes out, so that it cannot be missing.
func known<Value>(_ value: Value?) -> Value {
    guard let value else { preconditionFailure("a test names nonsense") }
    return value
}
