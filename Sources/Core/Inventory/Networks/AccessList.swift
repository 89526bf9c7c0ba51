/// Which clients may connect, by the rules of pveproxy(8).
package struct AccessList: Hashable, Sendable {
    package let allowed: [AddressRange]
    package let denied: [AddressRange]
    /// Whether a client that is in both lists, or in neither, may connect.
    package let allowsByPolicy: Bool

    /// Makes an access list; the defaults admit every client.
    package init(
        allowed: [AddressRange] = [], denied: [AddressRange] = [], allowsByPolicy: Bool = true
    ) {
        self.allowed = allowed
        self.denied = denied
        self.allowsByPolicy = allowsByPolicy
    }

    /// Whether the list can refuse any client.
    package var isRestrictive: Bool { !denied.isEmpty || !allowsByPolicy }

    /// Whether a client with this address may connect.
    package func admits(_ client: IPAddress) -> Bool {
        let isAllowed = allowed.contains { $0.contains(client) }
        return isAllowed == denied.contains { $0.contains(client) } ? allowsByPolicy : isAllowed
    }
}
