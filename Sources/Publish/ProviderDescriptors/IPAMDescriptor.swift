package import Inventory
package import Planning

/// Describes an IPAM server, which gets guests and can allocate addresses for claims.
package protocol IPAMDescriptor: ProviderDescriptor {
    /// The networks in which the server chooses the addresses for claims.
    var claimNetworks: [CIDR] { get }

    /// Makes the provider for guests, without connecting.
    func makeProvider() throws(ProviderError) -> any IPAMProvider

    /// Makes the client for claims, without connecting.
    func makeAddressServer(claims: @escaping ClaimedAddresses.Lookup) throws(ProviderError)
        -> any AddressServer

    /// The first step of a trial: throws if the server would refuse pipam, and returns the custom
    /// fields that it lacks and that pipam can create.
    func missingFields() async throws -> MissingFields?

    /// Creates these fields.
    ///
    /// - Parameter token: one that may do so; `nil` for the provider's own.
    func makeFields(token: Secret?) async throws

    /// The last step of a trial: throws if pipam may read but not write. Changes nothing.
    func checkWriting() async throws(ProviderError)
}

extension IPAMDescriptor {
    package static var group: ProviderGroup { .ipam }

    /// Returns `nil`: there is nothing that pipam could create.
    package func missingFields() async throws -> MissingFields? { nil }

    /// Does nothing, since no field is ever missing.
    package func makeFields(token: Secret?) async throws {}

    /// Does nothing, for a server whose permissions `missingFields` has checked.
    package func checkWriting() async throws(ProviderError) {}
}

/// The custom fields that an IPAM server needs before pipam can mark its objects there.
package struct MissingFields: Sendable {
    package let names: [String]
    /// Whether the provider's own token may create them.
    package let mayMake: Bool
    /// A provider that can show its plan before the fields exist.
    package let preview: any IPAMProvider

    package init(_ names: [String], mayMake: Bool, preview: any IPAMProvider) {
        self.names = names
        self.mayMake = mayMake
        self.preview = preview
    }
}
