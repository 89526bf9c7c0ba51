import CSystemCalls
import Glibc

/// Asks Open vSwitch for its bridges through the socket of its database, since a program would have
/// to be started each time.
struct OVSDatabase {
    let path: String

    private static let timeout = timeval(tv_sec: 1, tv_usec: 0)
    private static let readOctets = 64 << 10
    private static let maximumOctets = 16 << 20

    /// Reads the bridges; `nil` if Open vSwitch does not run, or does not answer within a second.
    func poll() -> OpenVSwitch? {
        // A server that hangs accepts nothing, and a call that blocks would wait for it for ever.
        let socket = pipam_unix_try_connect(path)
        guard socket >= 0 else { return nil }
        defer { close(socket) }
        var timeout = Self.timeout
        let size = socklen_t(MemoryLayout<timeval>.size)
        let request = Array(OpenVSwitch.request.utf8)
        guard fcntl(socket, F_SETFL, 0) == 0,
            setsockopt(socket, SOL_SOCKET, SO_RCVTIMEO, &timeout, size) == 0,
            send(socket, request, request.count, Int32(MSG_NOSIGNAL)) == request.count
        else { return nil }
        var answer: [UInt8] = []
        var buffer = [UInt8](repeating: 0, count: Self.readOctets)
        while answer.count < Self.maximumOctets {
            let count = read(socket, &buffer, buffer.count)
            guard count > 0 else { return nil }
            answer += buffer[..<count]
            // The answer is one JSON object, without a length that tells its end.
            guard answer.last == UInt8(ascii: "}"), let text = JSONText(answer) else { continue }
            return OpenVSwitch(text)
        }
        return nil
    }
}
