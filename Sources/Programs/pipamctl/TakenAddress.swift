import Control
import ControlText
import GuardedFiles
import Inventory
import TerminalText

extension StatusAnswer {
    /// The text, and below it the program that has an address of the name server. The kernel shows
    /// it to root, and not to an agent with a user of its own.
    var textWithPortHolders: String { text + portHolder }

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
