package import Inventory

/// What the Smart Proxy needs from the agent. Methods may be called by several tasks at a time.
/// When one returns, its result is valid in the whole cluster and for the name server of this host.
package protocol ProvisioningService: Sendable {
    // MARK: DNS

    /// Makes a record, and returns when the name server of this host answers with it. If the same
    /// record exists already, nothing is made.
    func make(_ record: HostRecord, for requester: String) async throws(ProvisioningError)

    /// Removes the records of a name and type that were made here; others stay. Throws `notFound`
    /// if the name has no such records at all.
    func remove(
        _ kind: HostRecord.Kind, of subject: HostRecord.Subject, for requester: String
    ) async throws(ProvisioningError)

    // MARK: Addresses

    /// The networks in which hosts get addresses, IPv4 and IPv6, sorted.
    func networks() async -> [HostNetwork]

    /// The subnets that IPAM servers have for External IPAM, with their groups there, sorted.
    func networksAtServers() async throws(ProvisioningError) -> [HostNetwork]

    /// The reserved addresses of a network, sorted.
    func reservations(in network: HostNetwork) async throws(ProvisioningError) -> [HostReservation]

    /// The leases of a network's DHCP server, sorted.
    func leases(in network: HostNetwork) async throws(ProvisioningError) -> [HostLease]

    /// Guests that have this address on an interface, with their published names.
    func guests(at address: IPAddress) async -> [HostReservation]

    /// Holds a free address and returns it; `nil` if there is none. The same MAC address gets the
    /// same address again.
    func offer(_ request: AddressRequest) async throws(ProvisioningError) -> IPAddress?

    /// Reserves an address for a host.
    func reserve(
        _ reservation: HostReservation, in network: HostNetwork, for requester: String
    ) async throws(ProvisioningError)

    /// Ends the reservation for a MAC address or of an IP address. It is no error if there is none.
    func free(
        _ subject: HostReservation.Subject, in network: HostNetwork, for requester: String
    ) async throws(ProvisioningError)

    // MARK: Addresses without a DHCP server

    /// Whether the address is reserved or in use.
    func isTaken(
        _ address: IPAddress, in network: HostNetwork
    ) async throws(ProvisioningError) -> Bool

    /// Records that an address is in use.
    func register(
        _ address: IPAddress, in network: HostNetwork, for requester: String
    ) async throws(ProvisioningError)

    /// Records that an address is no longer in use. Throws `notFound` if it was never recorded.
    func unregister(
        _ address: IPAddress, in network: HostNetwork, for requester: String
    ) async throws(ProvisioningError)

    // MARK: Clients without certificates

    /// Returns the name of an address by forward-confirmed reverse DNS.
    func verifiedName(of address: String) async throws(ProvisioningError) -> String
}

/// Why the agent could not carry out a request.
package enum ProvisioningError: Error, Hashable, Sendable {
    /// Another host or guest has the name or the address.
    case taken(String)
    /// The interface has another address in the network.
    case interfaceTaken(String)
    case notFound(String)
    /// The name is in none of our zones.
    case unknownZone(String)
    /// The request is invalid.
    case unusable(String)
    /// The agent does not support the request.
    case unsupported(String)
    /// The cluster does not answer, or not in time.
    case unavailable(String)
}
