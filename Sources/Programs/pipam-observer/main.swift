import Glibc
import HostNetwork

// Runs as root: no library but Swift's own, and no more arguments than tests need.

private let usage = """
    usage: pipam-observer [--socket PATH] [--root DIRECTORY] [--once]

    Reports this host's guests to the agent (pipam(8)).

      --socket PATH      where the agent connects (/run/pipam-observer/socket)
      --root DIRECTORY   read Proxmox's files under this directory
      --once             list the guests' interfaces with VLAN, bridge and uplinks, and exit
    """

/// Prints an error on standard error, and exits with `status`.
private func stop(_ text: String, status: Int32) -> Never {
    let line = "pipam-observer: \(text)\n"
    _ = write(STDERR_FILENO, line, line.utf8.count)
    exit(status)
}

var settings = HostObserver.Settings()
var isOnce = false
var arguments = CommandLine.arguments.dropFirst()
while let option = arguments.popFirst() {
    switch option {
    case "--once": isOnce = true
    case "--help", "-h":
        print(usage)
        exit(0)
    case "--socket", "--root":
        guard let value = arguments.popFirst() else { stop("\(option) needs a value", status: 64) }
        if option == "--socket" { settings.socketPath = value } else { settings.root = value }
    default: stop("unknown option \(option)\n\(usage)", status: 64)
    }
}

do {
    if isOnce {
        print(try HostObserver.interfaces(settings), terminator: "")
    } else {
        try HostObserver(settings).run()
    }
} catch {
    stop("\(error)", status: 1)
}
