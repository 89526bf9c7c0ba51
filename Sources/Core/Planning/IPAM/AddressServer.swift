package import Inventory

/// An IPAM server that also allocates free addresses. Each allocation has a number in its ownership
/// mark, by which it is found again.
package protocol AddressServer: Sendable {
    /// The name that settings, the state and messages use: "netbox".
    var name: String { get }

    /// The addresses in a network that others have; those with our mark are left out. Reads only.
    func held(in pool: ClaimPool) async throws(ProviderError) -> [ClosedRange<IPAddress>]

    /// Whether the server's own choice of the next address avoids everything that `held` returns.
    func choosesFreeAddress(in pool: ClaimPool) async throws(ProviderError) -> Bool

    /// The subnets inside a network that keep their own addresses, and are therefore part of
    /// `held`; sorted.
    func nestedSubnets(in pool: ClaimPool) async throws(ProviderError) -> [CIDR]

    /// Makes an address at the server that is free there: the given one, or the next one by the
    /// server's own choice. Returns `nil` if somebody has the given one.
    ///
    /// A permanent error means that nothing was made.
    func allocate(
        _ address: IPAddress?, in pool: ClaimPool, as label: AddressLabel
    ) async throws(ProviderError) -> AllocatedAddress?

    /// The address that was made under a number; `nil` if there is none, or a guest has it since.
    func find(_ number: UInt64) async throws(ProviderError) -> AllocatedAddress?

    /// The rows of each claim, by its number. Leaves out those whose VRF the server lacks.
    func rows(of claims: [ClaimedAddress]) async throws(ProviderError) -> [UInt64: [ClaimRow]]

    /// Removes the address that was made under a number, unless a guest has it since. Returns
    /// what stays because somebody edited it.
    @discardableResult
    func remove(_ number: UInt64) async throws(ProviderError) -> [KeptAddress]

    /// What `remove` would leave.
    func kept(_ number: UInt64) async throws(ProviderError) -> [KeptAddress]

    /// The subnets that Foreman can use without their being declared in pipam.
    func subnets() async throws(ProviderError) -> [ServerSubnet]
}

extension AddressServer {
    /// Defaults to `true`: most servers hold only single addresses, and never choose one in use.
    package func choosesFreeAddress(in pool: ClaimPool) async throws(ProviderError) -> Bool {
        true
    }

    /// Defaults to none: at most servers, an address shows in every prefix around it.
    package func nestedSubnets(in pool: ClaimPool) async throws(ProviderError) -> [CIDR] { [] }

    /// Defaults to none, for a server without groups.
    package func subnets() async throws(ProviderError) -> [ServerSubnet] { [] }
}

/// A subnet at an IPAM server.
package struct ServerSubnet: Hashable, Sendable {
    package let pool: ClaimPool
    /// What Foreman calls its group: the section of phpIPAM.
    package let group: String
    /// Its description there.
    package let summary: String

    package init(_ pool: ClaimPool, group: String, summary: String) {
        self.pool = pool
        self.group = group
        self.summary = summary
    }
}

/// What the server stores with an address.
package struct AddressLabel: Hashable, Sendable {
    /// The number by which the address is found again.
    package let number: UInt64
    /// Whom the address is for, as people read it.
    package let holder: String
    /// Whether the mark records the description.
    package let isRecorded: Bool

    package init(_ number: UInt64, for holder: String, isRecorded: Bool = true) {
        self.number = number
        self.holder = holder
        self.isRecorded = isRecorded
    }
}

/// An address that an IPAM server allocated.
package struct AllocatedAddress: Hashable, Sendable {
    /// The server's own id of the object, at most 64 octets.
    package let object: String
    package let address: IPAddress

    package init(object: String, address: IPAddress) {
        self.object = object
        self.address = address
    }
}
