package import Control
import FoundationEssentials

/// Reads which resolvers this host uses: resolv.conf(5).
package enum ResolverConfiguration {
    /// The file that lists them.
    package static let path = "/etc/resolv.conf"
    /// The C library uses no more servers than this.
    private static let maximumServers = 3

    /// The name servers in this host's file. Throws if it cannot be read.
    package static func servers() throws(ControlError) -> [NameServerEndpoint] {
        do {
            return servers(in: try String(contentsOfFile: path, encoding: .utf8))
        } catch {
            throw .invalid(
                "\(path) cannot be read: \(error)", remedy: "name a resolver with --server")
        }
    }

    /// The name servers that a file lists; if there are none, that of this host.
    package static func servers(in text: String) -> [NameServerEndpoint] {
        let named = text.split(whereSeparator: \.isNewline).compactMap { line in
            let words = line.split(whereSeparator: \.isWhitespace)
            return words.count > 1 && words[0] == "nameserver"
                ? NameServerEndpoint(String(words[1])) : nil
        }
        return named.isEmpty
            ? [NameServerEndpoint(address: "127.0.0.1")] : Array(named.prefix(maximumServers))
    }
}
