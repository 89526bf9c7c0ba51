import Inventory
import SmartProxy
import Sockets
import Threads

/// Looks up names with the system's resolver. Each lookup has its own thread, since it blocks.
enum HostNameLookup {
    /// The name of an address, if a lookup of that name gives the address.
    static func verifiedName(of address: String) async throws(ProvisioningError) -> String {
        let unknown = ProvisioningError.notFound(
            "unable to resolve hostname for ip address \(address)\n\nno name is known for it")
        guard let name = await onThread({ KernelAddress.numeric(address)?.hostName() }) else {
            throw unknown
        }
        let addresses = await onThread { KernelAddress.resolve(name).compactMap(\.text) } ?? []
        guard addresses.contains(address) else {
            throw .notFound(
                "untrusted client has no matching forward DNS lookup - \(name) (\(address))")
        }
        return name
    }

    /// The lowest IPv4 address of a name; `nil` if it has none.
    static func ipv4Address(of name: String) async -> IPAddress? {
        let texts = await onThread { KernelAddress.resolve(name).compactMap(\.text) } ?? []
        return texts.compactMap { IPv4Address($0) }.min().map(IPAddress.v4)
    }

    private static func onThread<Value: Sendable>(
        _ body: @escaping @Sendable () -> Value?
    ) async -> Value? {
        try? await OwnThread.run("pipam-names", body)
    }
}
