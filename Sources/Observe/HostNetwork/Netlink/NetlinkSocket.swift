import CNetlink
import Glibc

/// Answers requests to rtnetlink: the kernel, or a recording in tests.
protocol NetlinkClient: AnyObject {
    /// Sends a request and returns the items that `parse` accepts, in the kernel's order.
    func list<Value>(
        _ request: NetlinkRequest, _ parse: (ArraySlice<UInt8>) -> Value?
    ) throws(HostNetworkError) -> [Value]
}

/// Sends requests to the kernel. Only one thread may use it.
final class NetlinkSocket: NetlinkClient {
    private let descriptor: Int32
    private var sequence: UInt32 = 0
    private var buffer = [UInt8](repeating: 0, count: NetlinkSocket.bufferOctets)

    /// The kernel makes no datagram of a list longer than 32 KiB, unless a single item is longer.
    private static let bufferOctets = 64 << 10
    /// Longer datagrams are refused.
    private static let maximumOctets = 4 << 20
    /// How often a list is requested if it changes while it is read.
    private static let attempts = 8

    init() throws(HostNetworkError) {
        descriptor = pipam_netlink_questions()
        guard descriptor >= 0 else { throw .failed("socket", descriptor) }
    }

    deinit { close(descriptor) }

    func list<Value>(
        _ request: NetlinkRequest, _ parse: (ArraySlice<UInt8>) -> Value?
    ) throws(HostNetworkError) -> [Value] {
        for _ in 0..<Self.attempts {
            if let values = try listOnce(request, parse) { return values }
        }
        throw .interrupted(request: request.name)
    }

    /// The number of our own namespace, `nil` before the kernel has assigned one.
    func ownNamespaceID() throws(HostNetworkError) -> Int32? {
        try list(.namespace(ofProcess: getpid())) { body in
            NetlinkAttributes(body, after: 1).first { $0.type == Int(NETNSA_NSID) }?.value.i32()
        }.first { $0 != NETNSA_NSID_NOT_ASSIGNED }
    }

    /// Requests a list once; `nil` if the list changed while it was read, or a datagram was longer
    /// than the buffer, which is made larger for the next attempt.
    private func listOnce<Value>(
        _ request: NetlinkRequest, _ parse: (ArraySlice<UInt8>) -> Value?
    ) throws(HostNetworkError) -> [Value]? {
        sequence &+= 1
        let message = request.message(sequence: sequence)
        let status = pipam_netlink_send(descriptor, message, message.count)
        guard status >= 0 else { throw .failed("sendto", status) }
        var answer = NetlinkResponse<Value>(request, sequence: sequence)
        while !answer.isComplete {
            let length = try receive()
            if length > buffer.count {
                buffer = [UInt8](repeating: 0, count: length)
                answer.isInterrupted = true
            } else {
                try answer.append(buffer[..<length], parse)
            }
        }
        return answer.isInterrupted ? nil : answer.values
    }

    private func receive() throws(HostNetworkError) -> Int {
        var namespace: Int32 = 0
        let length = buffer.withUnsafeMutableBytes {
            pipam_netlink_receive(descriptor, $0.baseAddress, $0.count, &namespace)
        }
        guard length >= 0 else { throw .failed("recvmsg", length) }
        guard length <= Self.maximumOctets else { throw .malformed(request: "a list") }
        return length
    }
}

/// Collects the kernel's answer to a netlink request, datagram by datagram.
struct NetlinkResponse<Value> {
    private let request: NetlinkRequest
    private let sequence: UInt32
    private(set) var values: [Value] = []
    private(set) var isComplete = false
    /// The list changed while it was read, or lacks a part: it has to be read again.
    var isInterrupted = false

    init(_ request: NetlinkRequest, sequence: UInt32) {
        self.request = request
        self.sequence = sequence
    }

    /// Adds a datagram. Messages that answer an earlier request are skipped.
    mutating func append(
        _ datagram: ArraySlice<UInt8>, _ parse: (ArraySlice<UInt8>) -> Value?
    ) throws(HostNetworkError) {
        for message in NetlinkMessage.all(in: datagram) where message.sequence == sequence {
            if message.flags & Int(NLM_F_DUMP_INTR) != 0 { isInterrupted = true }
            switch message.type {
            case Int(NLMSG_DONE), Int(NLMSG_ERROR):
                isComplete = true
                // NLMSG_DONE can carry an error too.
                let code = message.body.i32() ?? 0
                guard code >= 0 else {
                    throw .refused(
                        request: request.name, reason: String(cString: strerror(-code)))
                }
            case request.responseType:
                if let value = parse(message.body) { values.append(value) }
            default: break
            }
        }
    }
}
