package import Inventory
package import Records

/// An allowed request for a zone over TCP or TLS, which would replace the client's copy.
package struct CopyRequest: Hashable, Sendable {
    package let zone: DomainName
    /// The secondaries of the settings that it may be from. Several may share an address or a key.
    package let secondaries: [Endpoint]
    /// The serial that the client says it has; `nil` in an AXFR.
    package let serial: SerialNumber?

    package init(zone: DomainName, secondaries: [Endpoint], serial: SerialNumber?) {
        self.zone = zone
        self.secondaries = secondaries
        self.serial = serial
    }
}

/// Decides whose copies of our zones may be replaced. An IXFR over UDP needs no verdict: it only
/// gets the changes since one of our own serials.
package protocol CopyJudge: Sendable {
    /// Whether a transfer may begin. The client waits meanwhile.
    func admits(_ request: CopyRequest) async -> Bool

    /// Called whenever a secondary is found to have keys for a zone that is unsigned here.
    func secondary(_ endpoint: Endpoint, signs zone: DomainName)
}

extension TransferSettings {
    /// The secondaries of a zone that a request may be from: those with its address and its key,
    /// or else those with its address, or else those with its key.
    func senders(of zone: DomainName, from client: IPAddress?, key: [UInt8]?) -> [Endpoint] {
        let there = secondaries.filter { $0.endpoint.address == client }
        let groups = [
            there.filter { $0.key == key }, there,
            secondaries.filter { key != nil && $0.key == key },
        ]
        let found = groups.first { !$0.isEmpty } ?? []
        // One that is not notified of a zone may still copy it.
        let notified = found.filter { $0.zones.isEmpty || $0.zones.contains(zone) }
        return (notified.isEmpty ? found : notified).map(\.endpoint)
    }
}
