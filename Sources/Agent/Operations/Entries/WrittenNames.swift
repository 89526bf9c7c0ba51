import ClusterState
import Imports
import Inventory
import Monitor
import Zones

/// The names that a list and the zones have in writing. A name that pipam guesses, as from a
/// comment or a phrase, neither takes nor joins one of them.
struct WrittenNames {
    private let state: ReplicatedState
    /// The devices that the list writes each name for.
    private var devices: [DomainName: [(address: ScopedAddress, mac: MACAddress?)]] = [:]
    /// The names of the list's CNAME records that lead out of it, by their first label.
    private let aliases: [String: [String]]

    init(
        _ rows: [(address: ScopedAddress, hosts: [ListedHost])], aliases: [String],
        in state: ReplicatedState
    ) {
        self.state = state
        self.aliases = Dictionary(grouping: aliases) { $0.prefix { $0 != "." }.lowercased() }
        for (address, hosts) in rows {
            for host in hosts {
                for text in host.names {
                    let given = ImportedName(text, line: host.line, at: address, in: state)
                    guard let name = given.name, !given.isGuess(of: host) else { continue }
                    devices[name, default: []].append((address, host.interfaceMAC))
                }
            }
        }
    }

    /// Whether the host may have a guessed name: a quick test, which spares most lists the others.
    static func mayHaveGuess(_ host: ListedHost) -> Bool {
        !host.guessedNames.isEmpty || !host.substituteNames.isEmpty
            || host.names.contains { text in
                !text.allSatisfy {
                    $0.isASCII && ($0.isLetter || $0.isNumber || "-.*".contains($0))
                }
            }
    }

    /// Why the host cannot have the name; `nil` if it is written, or collides with nothing.
    func objection(to given: ImportedName, of host: ListedHost) -> String? {
        guard let name = given.name, given.isGuess(of: host) else { return nil }
        let mac = host.interfaceMAC
        if let owners = devices[name] {
            let isOwn = owners.contains {
                $0.address == given.address || mac != nil && $0.mac == mac
            }
            return isOwn ? nil : "\(name) is the name of \(owners[0].address)"
        }
        let isAlias = aliases[String(decoding: given.label ?? [], as: UTF8.self)]?.contains {
            ImportedName($0, line: 0, at: given.address, in: state).name == name
        }
        if isAlias == true { return "the file has a CNAME record for \(name)" }
        guard host.guessedNames.contains(given.text), !given.answers(in: state) else { return nil }
        if let entry = state.manualEntry(at: given.address), let present = entry.name,
            present != name,
            given.text == host.names.first, (entry.mac ?? mac) == (mac ?? entry.mac)
        {
            return "the entry has the name \(present)"
        }
        // A name is not in use for the other IP version, so no later check would refuse it.
        let others = state.zones.addresses(behind: name) ?? []
        guard let other = others.first,
            !others.contains(where: { $0.family == given.address.address.family }),
            mac == nil || state.manualEntry(at: state.scoped(other, in: nil))?.mac != mac
        else { return nil }
        return "\(name) is the name of \(other)"
    }
}

extension ImportedName {
    /// Whether the file has the text as something else than a host name.
    fileprivate func isGuess(of host: ListedHost) -> Bool {
        host.guessedNames.contains(text) || host.substituteNames.contains(text)
            || written == nil && !isExact
    }
}
