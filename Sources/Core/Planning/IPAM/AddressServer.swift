package import Inventory

/// An IPAM server that also allocates free addresses. Each allocation has a number in its ownership
/// mark, by which it is found again.
package protocol AddressServer: Sendable {
    /// The name that settings, the state and messages use: "netbox".
    var name: String { get }

    /// The addresses in a network that others have; those with our mark are left out. Reads only.
    func held(in pool: ClaimPool) async throws(ProviderError) -> [ClosedRange<IPAddress>]

    /// The same for several networks at once, with the holders. Leaves out a network about which
    /// the server cannot tell, as when it lacks its VRF.
    func holdings(in pools: [ClaimPool]) async throws(ProviderError) -> [ClaimPool: [Holding]]

    /// Whether the server's own choice of the next address avoids everything that `held` returns.
    func choosesFreeAddress(in pool: ClaimPool) async throws(ProviderError) -> Bool

    /// The subnets inside a network that keep their own addresses, and are therefore part of
    /// `held`; sorted.
    func nestedSubnets(in pool: ClaimPool) async throws(ProviderError) -> [CIDR]

    /// Allocates the given address at the server, or with `nil` the next free one that the server
    /// chooses. Returns `nil` if the given one is taken.
    ///
    /// A permanent error means that nothing was made.
    func allocate(
        _ address: IPAddress?, in pool: ClaimPool, as label: AddressLabel
    ) async throws(ProviderError) -> AllocatedAddress?

    /// Finds the address with this allocation number; `nil` if there is none, or a guest has taken
    /// it over.
    func find(_ number: UInt64) async throws(ProviderError) -> AllocatedAddress?

    /// The server's rows that have each claim's address or ownership mark, keyed by allocation
    /// number. Leaves out claims whose VRF the server lacks.
    func rows(of claims: [ClaimedAddress]) async throws(ProviderError) -> [UInt64: [ClaimRow]]

    /// Removes the address with this allocation number, unless a guest has taken it over. Returns
    /// the addresses that stay because somebody edited them.
    @discardableResult
    func remove(_ number: UInt64) async throws(ProviderError) -> [KeptAddress]

    /// The addresses with this allocation number that `remove` would keep, since they were edited.
    func kept(_ number: UInt64) async throws(ProviderError) -> [KeptAddress]

    /// The rows at a claim's address that have no mark.
    func unmarkedRows(at claim: ClaimedAddress) async throws(ProviderError) -> [UnmarkedRow]

    /// Gives such a row an allocation's mark, and changes nothing else: what people edited goes on
    /// counting as an edit. Returns `false` if the row has changed meanwhile.
    func takeBack(
        _ row: UnmarkedRow, in pool: ClaimPool, as label: AddressLabel
    ) async throws(ProviderError) -> Bool

    /// Records in the marks of these claims' rows the names that the server has looked up in
    /// pipam's PTR records, so that they are no edit when pipam has forgotten them.
    func recordResolvedNames(of claims: [ClaimedAddress]) async throws(ProviderError)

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

    /// Defaults to nothing, for a server that looks up no names.
    package func recordResolvedNames(of claims: [ClaimedAddress]) async throws(ProviderError) {}

    /// Defaults to none, for a server without groups.
    package func subnets() async throws(ProviderError) -> [ServerSubnet] { [] }
}

/// A subnet at an IPAM server.
package struct ServerSubnet: Hashable, Sendable {
    package let pool: ClaimPool
    /// What Foreman calls its group: the section of phpIPAM.
    package let group: String
    /// The subnet's description at the server.
    package let summary: String

    package init(_ pool: ClaimPool, group: String, summary: String) {
        self.pool = pool
        self.group = group
        self.summary = summary
    }
}

/// What pipam stores with an address that it allocates at an IPAM server.
package struct AddressLabel: Hashable, Sendable {
    /// The number by which the address is found again.
    package let number: UInt64
    /// Whom the address is for, as people read it.
    package let holder: String

    package init(_ number: UInt64, for holder: String) {
        self.number = number
        self.holder = holder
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
