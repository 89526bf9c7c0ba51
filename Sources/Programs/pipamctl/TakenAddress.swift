import Control
import ControlText
import GuardedFiles
import Inventory
import TerminalText

extension StatusAnswer {
    /// The status text, followed by the program that occupies the name server's port, if any.
    /// pipamctl looks that up, since the kernel reveals it to root but not to the unprivileged
    /// agent.
    var textWithPortHolders: String { text + portHolder }

    /// The text of `status --all`, followed by the program that occupies the name server's port.
    var wholeTextWithPortHolders: String { wholeText + portHolder }

    private var portHolder: String { nameServer?.taken?.line.map { "\n\($0.printable)\n" } ?? "" }
}

extension StatusAnswer.TakenEndpoint {
    /// A line that names the program on this port; `nil` if the kernel does not report it.
    fileprivate var line: String? {
        guard let place = Endpoint(endpoint, defaultPort: 53) else { return nil }
        let octets = place.address.octets
        return [transport == "udp", transport != "udp"].lazy
            .compactMap { ListeningProgram.name(at: octets, port: place.port, isUDP: $0) }.first
            .map { "\(place) is taken by \($0)." }
    }
}
