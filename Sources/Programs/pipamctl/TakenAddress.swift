import Control
import ControlText
import Glibc
import GuardedFiles
import ResolverSetup
import TerminalText

extension StatusAnswer {
    /// The text, and below it the program that has an address of the name server. The kernel shows
    /// it to root, and not to an agent with a user of its own.
    var textWithPortHolders: String {
        text + (nameServer?.taken?.line.map { "\n\($0.printable)\n" } ?? "")
    }
}

extension StatusAnswer.TakenEndpoint {
    /// Names the program that has it; `nil` if the kernel does not tell.
    fileprivate var line: String? {
        guard let place = NameServerEndpoint(endpoint) else { return nil }
        var octets = [UInt8](repeating: 0, count: place.isIPv6 ? 16 : 4)
        _ = inet_pton(place.isIPv6 ? AF_INET6 : AF_INET, place.address, &octets)
        return [transport == "udp", transport != "udp"].lazy
            .compactMap { ListeningProgram.name(at: octets, port: place.port, isUDP: $0) }.first
            .map { "\(place) is taken by \($0)." }
    }
}
