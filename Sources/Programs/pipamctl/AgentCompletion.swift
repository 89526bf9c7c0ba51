import ArgumentParser
import Control
import Inventory

/// Completes words with names from the agent. If no agent answers within a second, there are no
/// completions and no error, since somebody is typing.
enum AgentCompletion {
    private static let deadline: Duration = .seconds(1)
    /// More names are of no use to people.
    private static let maximumWords = 1000

    /// Guests by name, and by VMID if the word begins with a digit.
    static var guests: CompletionKind {
        .custom { words, _, beginning in
            let isNumber = beginning.first?.isNumber == true
            return await offer(words, beginning, GuestAPI.list(.init())) { answer in
                answer.guests.flatMap { guest in
                    [guest.name, isNumber || guest.name == nil ? "\(guest.vmid)" : nil]
                        .compactMap(\.self)
                }
            }
        }
    }

    /// Hosts by name.
    static var hosts: CompletionKind {
        .custom { words, _, beginning in
            await offer(words, beginning, HostAPI.topology(.init())) { $0.hosts.map(\.name) }
        }
    }

    /// Zones, without the dot at the end.
    static var zones: CompletionKind {
        .custom { words, _, beginning in
            await offer(words, beginning, ZoneAPI.list()) { answer in
                answer.zones.map { String($0.name.dropLast()) }
            }
        }
    }

    /// Networks by name and by prefix.
    static var networks: CompletionKind {
        .custom { words, _, beginning in
            await offer(words, beginning, NetworkAPI.list()) { answer in
                answer.networks.flatMap { [$0.name, $0.prefix].compactMap(\.self) }
            }
        }
    }

    /// Entries by name, and by address if they have none or the word begins with a digit.
    static var entries: CompletionKind {
        .custom { words, _, beginning in
            await offer(words, beginning, ClaimAPI.list(.init()).reading(stale: true)) { answer in
                (answer.addresses ?? []).flatMap { row -> [String] in
                    let uses = [row.holder].compactMap(\.self) + row.others
                    guard let entry = uses.first(where: { $0.kind == .entry }) else { return [] }
                    let name = entry.name.split(separator: ".").joined(separator: ".")
                    return name.isEmpty || beginning.first?.isNumber == true
                        ? [name, row.address] : [name]
                }
            }
        }
    }

    /// Members of the cluster by name.
    static var members: CompletionKind {
        .custom { words, _, beginning in
            await offer(words, beginning, ClusterAPI.members().reading(stale: true)) { answer in
                answer.members.map(\.name)
            }
        }
    }

    /// The codes of the problems that stand or are muted.
    static var problems: CompletionKind {
        .custom { words, _, beginning in
            await offer(words, beginning, ProblemAPI.list()) { answer in
                answer.problems.compactMap(\.code) + answer.mutes.map(\.code)
            }
        }
    }

    private static func offer<Answer: Decodable>(
        _ words: [String], _ beginning: String, _ call: ControlCall<Answer>,
        _ names: (Answer) -> [String]
    ) async -> [String] {
        let flag = words.lastIndex(of: "--socket").map { $0 + 1 }
        let socket = flag.flatMap { words.indices.contains($0) ? words[$0] : nil }
        let client = ControlClient(
            socketPath: CommonOptions.socketPath(socket), readDeadline: deadline)
        guard let answer = try? await client.answer(to: call) else { return [] }
        let fitting = Set(names(answer).filter { $0.hasPrefix(beginning) && isHarmless($0) })
        return Array(fitting.sorted().prefix(maximumWords))
    }

    /// Whether the shell can take the name as a plain word. People without rights on this host
    /// choose guests' names.
    private static func isHarmless(_ name: String) -> Bool {
        !name.isEmpty && !name.hasPrefix("-")
            && name.utf8.allSatisfy { $0.isLetterOrDigit || "-._/:".utf8.contains($0) }
    }
}
