import Glibc
import Inventory
import SmartProxy
import Threads

/// Looks up names with the system's resolver. Each lookup has its own thread, since it blocks.
enum HostNameLookup {
    /// The name of an address, if a lookup of that name gives the address.
    static func verifiedName(of address: String) async throws(ProvisioningError) -> String {
        let unknown = ProvisioningError.notFound(
            "unable to resolve hostname for ip address \(address)\n\nno name is known for it")
        guard let name = await onThread({ name(of: address) }) else { throw unknown }
        let addresses = await onThread { SocketAddresses(name)?.texts } ?? []
        guard addresses.contains(address) else {
            throw .notFound(
                "untrusted client has no matching forward DNS lookup - \(name) (\(address))")
        }
        return name
    }

    /// The lowest IPv4 address of a name; `nil` if it has none.
    static func ipv4Address(of name: String) async -> IPAddress? {
        let texts = await onThread { SocketAddresses(name)?.texts } ?? []
        return texts.compactMap { IPv4Address($0) }.min().map(IPAddress.v4)
    }

    private static func name(of address: String) -> String? {
        SocketAddresses(address, isNumeric: true)?.first { place, length in
            var name = [CChar](repeating: 0, count: Int(NI_MAXHOST))
            let status = getnameinfo(
                place, length, &name, socklen_t(name.count), nil, 0, NI_NAMEREQD)
            return status == 0 ? text(name) : nil
        }
    }

    static func text(_ octets: [CChar]) -> String {
        String(decoding: octets.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }

    private static func onThread<Value: Sendable>(
        _ body: @escaping @Sendable () -> Value?
    ) async -> Value? {
        try? await OwnThread.run("pipam-names", body)
    }
}

/// The addresses from getaddrinfo(3), freed at the end of its life.
struct SocketAddresses: ~Copyable {
    private let list: UnsafeMutablePointer<addrinfo>

    /// `nil` if the lookup finds none.
    init?(_ host: String, port: UInt16 = 0, isNumeric: Bool = false) {
        var hints = addrinfo()
        hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        hints.ai_flags = isNumeric ? AI_NUMERICHOST | AI_NUMERICSERV : AI_NUMERICSERV
        var found: UnsafeMutablePointer<addrinfo>?
        guard getaddrinfo(host, "\(port)", &hints, &found) == 0, let found else { return nil }
        list = found
    }

    deinit { freeaddrinfo(list) }

    /// Calls `body` with the first address.
    func first<Value>(_ body: (UnsafePointer<sockaddr>, socklen_t) -> Value?) -> Value? {
        guard let address = list.pointee.ai_addr else { return nil }
        return body(address, list.pointee.ai_addrlen)
    }

    /// All addresses as text, without ports.
    var texts: [String] {
        var texts: [String] = []
        var entry: UnsafeMutablePointer<addrinfo>? = list
        while let current = entry?.pointee {
            var name = [CChar](repeating: 0, count: Int(NI_MAXHOST))
            let status = getnameinfo(
                current.ai_addr, current.ai_addrlen, &name, socklen_t(name.count), nil, 0,
                NI_NUMERICHOST)
            if status == 0 { texts.append(HostNameLookup.text(name)) }
            entry = current.ai_next
        }
        return texts
    }
}
