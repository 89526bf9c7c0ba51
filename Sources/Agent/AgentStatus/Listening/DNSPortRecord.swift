import ConfigurationFiles
import Control
import GuardedFiles
package import Inventory

/// Remembers where port 53 was in use before this host ever answered there. It is then probably the
/// network's resolver, which could not start again if the agent took the port during its restart.
package struct DNSPortRecord {
    /// The line in the files that stands for whichever addresses the host's name resolves to.
    private static let hostKey = "host"

    private let dataDirectory: String
    private let followsHost: Bool
    /// The lines that are not on the disk yet, as while it is full.
    private var unsaved: [String: Set<String>] = [:]

    /// Uses the record in `dataDirectory`. `followsHost`: `nameserver.listen` is not set.
    package init(dataDirectory: String, followsHost: Bool) {
        self.dataDirectory = dataDirectory
        self.followsHost = followsHost
    }

    /// The file that the operator removes to let the agent have the port.
    package var path: String { "\(dataDirectory)/\(DNSPortFiles.inUse)" }

    /// The first of the endpoints that is left to another program.
    package mutating func yielded(among endpoints: [Endpoint]) -> Endpoint? {
        save()
        let inUse = lines(DNSPortFiles.inUse)
        return endpoints.first { !inUse.isDisjoint(with: keys($0)) }
    }

    /// Records that the agent answers at the endpoints.
    package mutating func recordAnswering(at endpoints: [Endpoint]) {
        unsaved[DNSPortFiles.tried, default: []].formUnion(endpoints.flatMap(keys))
        save()
    }

    /// Records that another program has the endpoint. Only the first attempt there counts.
    package mutating func recordInUse(_ endpoint: Endpoint) {
        let keys = keys(endpoint)
        guard lines(DNSPortFiles.tried).isDisjoint(with: keys) else { return }
        // Whoever then writes the host's address into `nameserver.listen` asks for the port.
        unsaved[DNSPortFiles.inUse, default: []].formUnion(keys.prefix(1))
        unsaved[DNSPortFiles.tried, default: []].formUnion(keys)
        save()
    }

    /// The lines that represent an endpoint in the files; empty unless its port is 53.
    private func keys(_ endpoint: Endpoint) -> [String] {
        endpoint.port == 53 ? (followsHost ? [Self.hostKey] : []) + ["\(endpoint)"] : []
    }

    private func lines(_ name: String) -> Set<String> { saved(name).union(unsaved[name] ?? []) }

    private func saved(_ name: String) -> Set<String> {
        let text = FileContent.text(at: "\(dataDirectory)/\(name)", maximumOctets: 1 << 20)
        return Set(text.split(separator: "\n").map(String.init))
    }

    /// Writes the unsaved lines. The `inUse` file goes first: otherwise a crash in between would
    /// look as if the operator had removed it to give pipam the port.
    private mutating func save() {
        for name in [DNSPortFiles.inUse, DNSPortFiles.tried] {
            if let new = unsaved[name], !new.isSubset(of: saved(name)) {
                let octets = lines(name).sorted().flatMap { "\($0)\n".utf8 }
                guard (try? DataDirectory.open(dataDirectory).replace(name, with: octets)) != nil
                else { return }
            }
            unsaved[name] = nil
        }
    }
}
