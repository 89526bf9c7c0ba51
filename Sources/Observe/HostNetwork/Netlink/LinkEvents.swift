import CNetlink
import Glibc
import Inventory

/// The changes of links and addresses that netlink events reported since the last poll.
///
/// Events are applied at once. A list follows soon, so that a lost or late event cannot leave a
/// wrong state.
struct LinkChanges: Hashable {
    /// Changes of the host's own links, in the order in which they happened.
    var links: [LinkEvent] = []
    var needsLinkDump = false
    /// Other namespaces in which something changed, by their numbers in ours.
    var namespaces: Set<Int32> = []
    var needsAddressDump = false
    /// Events were lost: anything may have changed.
    var hasLostEvents = false

    /// Adds the changes in a datagram.
    ///
    /// - Parameter namespace: that of the event; `nil` for our own.
    mutating func parse(_ datagram: ArraySlice<UInt8>, from namespace: Int32?) {
        for message in NetlinkMessage.all(in: datagram) {
            switch (message.type, namespace) {
            case (Int(RTM_NEWLINK), nil), (Int(RTM_DELLINK), nil):
                let event = LinkEvent(message)
                links += event.map { [$0] } ?? []
                needsLinkDump = needsLinkDump || event == nil
            case (Int(RTM_NEWLINK), let number?), (Int(RTM_DELLINK), let number?),
                (Int(RTM_NEWADDR), let number?), (Int(RTM_DELADDR), let number?):
                namespaces.insert(number)
            case (Int(RTM_NEWADDR), nil), (Int(RTM_DELADDR), nil):
                // Each port of a guest gets a link-local address.
                let address = LinkAddress(message.body, namespace: nil)?.address.address
                needsAddressDump = needsAddressDump || !(address?.isLinkLocal ?? true)
            default: break
            }
        }
    }
}

/// Receives the kernel's events about links. Only one thread may use it.
final class LinkEvents {
    /// Readable when events have arrived.
    let descriptor: Int32
    /// Events from containers' namespaces arrive too.
    let includesContainers: Bool
    /// The number of our own namespace. The kernel assigns one when a container's link first refers
    /// to this namespace, and marks our own events with it from then on.
    var ownNamespaceID: Int32?
    private var buffer = [UInt8](repeating: 0, count: LinkEvents.bufferOctets)

    private static let bufferOctets = 64 << 10
    /// How many datagrams one call of `drain` reads at most.
    private static let maximumDatagrams = 4096

    init() throws(HostNetworkError) {
        var hearsAll = false
        descriptor = pipam_netlink_events(&hearsAll)
        guard descriptor >= 0 else { throw .failed("socket for events", descriptor) }
        includesContainers = hearsAll
    }

    deinit { close(descriptor) }

    /// Adds the changes that have arrived; does not wait.
    func drain(into changes: inout LinkChanges) throws(HostNetworkError) {
        for _ in 0..<Self.maximumDatagrams {
            var namespace: Int32 = -1
            let length = buffer.withUnsafeMutableBytes {
                pipam_netlink_receive(descriptor, $0.baseAddress, $0.count, &namespace)
            }
            switch length {
            case Int(-EAGAIN): return
            case Int(-ENOBUFS): changes.hasLostEvents = true
            case ..<0: throw .failed("recvmsg of events", length)
            default:
                // The beginning of a truncated datagram is used too; a full list follows.
                changes.parse(
                    buffer[..<min(length, buffer.count)],
                    from: namespace < 0 || namespace == ownNamespaceID ? nil : namespace)
                if length > buffer.count { changes.hasLostEvents = true }
            }
        }
    }
}
