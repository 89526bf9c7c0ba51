package import ForeignZones
package import Inventory
package import Planning
package import Records

/// Describes a provider that gets record sets.
package protocol DNSDescriptor: ProviderDescriptor {
    /// The type that reads and writes at the server.
    associatedtype Writer: Provider where Writer.Key == RecordSetKey, Writer.Content == RecordSet

    /// Whether the server also gets our NS records and their addresses if it has a `selection`.
    static var getsNameServers: Bool { get }
    /// The part of our zones that the server gets; `nil`: all of them, unchanged.
    var selection: ZoneSelection? { get }
    /// Whether the section sets `zones`, so that zones which are added later stay out.
    var listsZones: Bool { get }

    /// Makes the provider, without connecting.
    ///
    /// - Parameter marks: keeps ownership marks that the server cannot store.
    func makeProvider(marks: any MarkStore) throws(ProviderError) -> Writer

    /// The settings with which our records are removed from a server that has left the
    /// configuration; `nil` if that needs a secret, which the state does not keep.
    static func abandoned(name: String, address: String, zones: [DomainName]) -> Self?
}

extension DNSDescriptor {
    package static var group: ProviderGroup { .dns }
    package static var getsNameServers: Bool { true }
    package var listsZones: Bool { selection?.zones.isEmpty == false }

    /// Returns `nil`, since most servers need a secret.
    package static func abandoned(name: String, address: String, zones: [DomainName]) -> Self? {
        nil
    }
}
