import ArgumentParser
import Control
import Inventory

/// Shell completions that are fetched from the agent. If it does not answer within a second, there
/// are no completions and no error, since the user is typing.
enum AgentCompletion {
    private static let deadline: Duration = .seconds(1)
    /// The most completions to offer; a longer list would not help the user.
    private static let maximumWords = 1000

    /// Guests by name, and by VMID if the word begins with a digit.
    static var guests: CompletionKind {
        .custom { words, _, beginning in
            let isNumber = beginning.first?.isNumber == true
            return await offer(words, beginning, GuestAPI.list(.init())) { answer in
                answer.guests.flatMap { guest in
                    [guest.name, isNumber || guest.name == nil ? "\(guest.id)" : nil]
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

    /// Completes the codes of active and muted problems.
    static var problems: CompletionKind {
        .custom { words, _, beginning in
            await offer(words, beginning, ProblemAPI.list()) { answer in
                answer.problems.compactMap(\.code) + answer.mutes.map(\.code)
            }
        }
    }

    /// Sends `call` to the agent, and returns the names in its response that start with
    /// `beginning`. `words` is the command line so far, which may contain `--socket`.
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

    /// Whether the name is safe to pass to the shell unquoted. Guest names are untrusted: users
    /// without rights on this host choose them.
    private static func isHarmless(_ name: String) -> Bool {
        !name.isEmpty && !name.hasPrefix("-")
            && name.utf8.allSatisfy { $0.isLetterOrDigit || "-._/:".utf8.contains($0) }
    }
}
