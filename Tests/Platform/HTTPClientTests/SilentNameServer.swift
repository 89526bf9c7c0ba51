import Foundation
import HTTPClient

/// A name server that takes queries and never answers. Only the client that is made here asks it:
/// its thread sees another /etc/resolv.conf than the rest of the process.
final class SilentNameServer: Sendable {
    /// How long a lookup waits for an answer.
    static let silence = Duration.seconds(20)

    let client: HTTPClient
    private let socket: Int32

    /// An address that no resolver of the host listens at.
    private static let address = "127.0.0.99"

    init() async throws {
        (client, socket) = try await withCheckedThrowingContinuation { continuation in
            Thread.detachNewThread {
                continuation.resume(with: Result { (try Self.makeClient(), try Self.listen()) })
            }
        }
    }

    deinit { close(socket) }

    private static func listen() throws -> Int32 {
        let socket = Foundation.socket(AF_INET, Int32(SOCK_DGRAM.rawValue), 0)
        var place = sockaddr_in()
        place.sin_family = sa_family_t(AF_INET)
        place.sin_port = in_port_t(53).bigEndian
        inet_pton(AF_INET, address, &place.sin_addr)
        let status = withUnsafeBytes(of: &place) {
            bind(
                socket, $0.baseAddress?.assumingMemoryBound(to: sockaddr.self),
                socklen_t($0.count))
        }
        try check(status, "bind")
        return socket
    }

    /// The client's thread is started by this one, and sees the same files.
    private static func makeClient() throws -> HTTPClient {
        let file = FileManager.default.temporaryDirectory
            .appendingPathComponent("pipam-resolv-\(UUID().uuidString).conf")
        let text = """
            nameserver \(address)
            options timeout:\(silence.components.seconds) attempts:1

            """
        try Data(text.utf8).write(to: file)
        defer { try? FileManager.default.removeItem(at: file) }
        typealias Unshare = @convention(c) (Int32) -> Int32
        // Swift imports neither `unshare` nor CLONE_NEWNS.
        guard let unshare = dlsym(nil, "unshare") else { throw POSIXError(.ENOSYS) }
        try check(unsafeBitCast(unshare, to: Unshare.self)(0x20000), "unshare")
        try check(
            mount("none", "/", nil, UInt(MS_REC | MS_PRIVATE), nil), "mount")
        try check(mount(file.path, "/etc/resolv.conf", nil, UInt(MS_BIND), nil), "mount")
        return try HTTPClient()
    }

    private static func check(_ status: Int32, _ call: String) throws {
        guard status != 0 else { return }
        throw CocoaError(.featureUnsupported, userInfo: ["call": call, "errno": errno])
    }
}
