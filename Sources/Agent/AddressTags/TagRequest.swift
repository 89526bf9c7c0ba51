import CSystemCalls
import Glibc
import Inventory
import ProxmoxGuests
import TerminalText
import Threads

/// The agent's request that the root helper set a guest's address tags, which is all that it can
/// ask for. It is sent as one line, such as `101 10.0.5.11 10.0.7.11`.
struct TagRequest: Equatable, CustomStringConvertible {
    static let maximumOctets = 128
    private static let socketPath = "/run/pipam-tags.sock"

    let vmid: UInt32
    let tags: Set<AddressTag>

    var description: String {
        (["\(vmid)"] + tags.map { "\($0.address)" }.sorted()).joined(separator: " ") + "\n"
    }

    /// Sends the request to the root helper and waits for the reply, unless the task is cancelled.
    func send() async -> TagReply {
        let socket = pipam_unix_try_connect(Self.socketPath)
        guard socket >= 0 else { return .unreachable }
        defer { close(socket) }
        let connection = TagConnection(socket, timeoutSeconds: 3 * TagWriter.timeoutSeconds)
        let line = await withTaskCancellationHandler {
            try? await OwnThread.run("pipam-tags") {
                connection.send(description)
                return connection.receive(limit: 2 * Bounds.message)
            }
        } onCancel: {
            shutdown(socket, Int32(SHUT_RDWR))
        }
        return line.flatMap(TagReply.init) ?? .failed("pipam-tags.service did not reply")
    }
}

extension TagRequest {
    /// `nil` unless the line is whole, and has nothing but a VMID and up to four addresses.
    init?(_ line: String) {
        let words = line.dropLast().split(separator: " ")
        let addresses = words.dropFirst().compactMap { IPv4Address($0) }
        guard line.last == "\n", let vmid = words.first.flatMap({ UInt32($0) }),
            addresses.count == words.count - 1, addresses.count <= AddressTag.limit
        else { return nil }
        self.init(vmid: vmid, tags: Set(addresses.map { AddressTag($0) }))
    }
}

/// The helper's reply: one line, with a word and a reason.
enum TagReply: Error, Equatable, CustomStringConvertible {
    /// The guest has the tags.
    case done
    /// Nothing is written until the guest's file changes.
    case refused(String)
    /// The tags cannot be written at the moment; the agent retries.
    case later(String)
    case failed(String)

    static let unreachable = failed("pipam-tags.socket does not answer")
    static let restReason = "pipam waits until its configuration has been unchanged for a minute"

    init?(_ line: String) {
        let word = line.prefix { $0 != ":" }
        let reason = line.dropFirst(word.count + 1).oneLine
        let all: [Self] = [.done, .refused(reason), .later(reason), .failed(reason)]
        guard let reply = all.first(where: { $0.parts.word == word }) else { return nil }
        self = reply
    }

    var reason: String { parts.reason }
    var description: String { "\(parts.word): \(parts.reason.oneLine)\n" }

    private var parts: (word: String, reason: String) {
        switch self {
        case .done: ("done", "pipam has just written them")
        case .refused(let reason): ("refused", reason)
        case .later(let reason): ("later", reason)
        case .failed(let reason): ("failed", reason)
        }
    }
}

/// A blocking connection on which each side sends one line, and then closes its half.
struct TagConnection {
    private let socket: Int32

    init(_ socket: Int32, timeoutSeconds: Int) {
        self.socket = socket
        var timeout = timeval(tv_sec: timeoutSeconds, tv_usec: 0)
        setsockopt(socket, SOL_SOCKET, SO_RCVTIMEO, &timeout, socklen_t(MemoryLayout<timeval>.size))
        _ = fcntl(socket, F_SETFL, 0)
        _ = fcntl(socket, F_SETFD, FD_CLOEXEC)
    }

    func send(_ line: String) {
        _ = Glibc.send(socket, line, line.utf8.count, Int32(MSG_NOSIGNAL))
        shutdown(socket, Int32(SHUT_WR))
    }

    func receive(limit: Int) -> String? {
        guard let octets = OpenFile.read(socket, limit: limit), octets.count <= limit else {
            return nil
        }
        return String(decoding: octets, as: UTF8.self)
    }
}
