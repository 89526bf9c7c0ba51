import Glibc
import ProxmoxGuests
import TerminalText

/// `pipam write-tags`: root's helper. systemd starts it when the agent connects to
/// pipam-tags.socket. It takes one request after the other, and ends when no more come.
package enum TagHelper {
    /// Where systemd passes the socket, see sd_listen_fds(3).
    private static let listener: Int32 = 3
    private static let idleMilliseconds: Int32 = 2_000

    /// Answers requests on systemd's socket until it has been idle for two seconds. Returns `false`
    /// if the process was not socket-activated.
    package static func serve() -> Bool {
        guard getenv("LISTEN_PID").map({ String(cString: $0) }) == "\(getpid())",
            fcntl(listener, F_SETFD, FD_CLOEXEC) == 0
        else { return false }
        restoreNiceness()
        var waiting = pollfd(fd: listener, events: Int16(POLLIN), revents: 0)
        while poll(&waiting, 1, idleMilliseconds) > 0 {
            let socket = accept(listener, nil, nil)
            guard socket >= 0 else { break }
            defer { close(socket) }
            let connection = TagConnection(socket, timeoutSeconds: 2)
            connection.send("\(reply(to: connection.receive(limit: TagRequest.maximumOctets)))")
        }
        return true
    }

    /// Resets this thread's nice value to the main thread's, which is the unit's. Swift's runtime
    /// has raised the priority, and `qm` and `pct` would inherit that.
    private static func restoreNiceness() {
        let process = __priority_which_t(PRIO_PROCESS.rawValue)
        setpriority(process, 0, getpriority(process, id_t(getpid())))
    }

    private static func reply(to line: String?) -> TagReply {
        guard let request = line.flatMap(TagRequest.init) else {
            return .refused("a request is a VMID and at most \(AddressTag.limit) IPv4 addresses")
        }
        do {
            try TagWriter(request).write()
            return .done
        } catch {
            StandardStreams.complain("guest \(request.vmid) keeps its tags: \(error.reason)")
            return error
        }
    }
}
