import Control
import Glibc
import ProviderCatalog
import TerminalText

/// What adding and removing a provider share: the host, its agent, and the person who is asked.
struct ProviderSession {
    /// How long agents may take to use changed files. They read them every five seconds, from
    /// copies that are up to two seconds old, and after a failure again eight seconds later.
    static let patience = Duration.seconds(30)

    let options: SessionOptions
    let host: SetupHost
    let service: AgentService

    /// Runs a command as root. Prints any error, and then throws `EarlyEnd`.
    static func run(_ options: SessionOptions, _ body: (Self) async throws -> Void)
        async throws(EarlyEnd)
    {
        StandardStreams.keepOpen()
        do {
            guard geteuid() == 0 else {
                throw ControlError.notPermitted(
                    "this changes files that belong to root", remedy: "run it as root")
            }
            try await body(
                Self(options: options, host: try SetupHost(root: ""), service: try .init()))
        } catch let end as EarlyEnd {
            throw end
        } catch {
            let failure = error as? ControlError ?? .broken("\(error)", remedy: "")
            StandardStreams.complain("pipamctl: \(failure.problem)", remedy: failure.remedy)
            throw EarlyEnd.failed
        }
    }

    var socket: String { options.socket }
    var client: ControlClient { ControlClient(socketPath: socket) }
    var hasTerminal: Bool { options.hasTerminal }
    var isAsked: Bool { options.isAsked }
    var questions: SetupQuestions { SetupQuestions(given: .init(), isAsked: isAsked) }

    /// Prints lines, which may quote a server.
    func say(_ lines: String...) throws { try say(lines) }

    func say(_ lines: [String]) throws {
        try StandardStreams.emit(lines.map { $0.printable + "\n" }.joined())
    }

    /// Returns if the person agrees to what was shown. A dry run ends here.
    func confirm(isSure: Bool) throws {
        guard !options.dryRun else { throw EarlyEnd.dryRun }
        guard !options.yes else { return }
        guard isAsked else {
            throw ControlError.conflict(
                "nothing was changed, since there is no terminal to ask on",
                remedy: "add --yes to make the changes")
        }
        guard try !questions.agrees(isSure: isSure) else { return }
        try say("nothing was changed")
        throw EarlyEnd.failed
    }

    /// The providers with their members; the servers are asked only with `probes`.
    func providers(probes: Bool = false) async throws(ControlError) -> ProviderListAnswer {
        try await client.answer(to: ProviderAPI.list(.init(probes: probes)))
    }

    /// Makes this host's agent use the files that were written. The others notice shared ones.
    func reloadAgent() throws(ControlError) { try service.reload(client) }

    /// Renews this host's spare copies of the secrets, for a start without Proxmox's file system.
    func renewSpareSecrets() {
        // Every start of the agent does so too, and reports what is wrong.
        if host.isProxmox { try? service.enroll() }
    }

    /// Whether the cluster has what this host's agent has read for a provider. If hosts share no
    /// file, that takes `config apply`, which is sent unless it would change anything else.
    func isInForce(_ provider: String, isShared: Bool) async throws(ControlError) -> Bool {
        let keys = try await client.answer(to: SettingsAPI.difference()).differences.map(\.key)
        let section = ProviderCatalog.table(of: provider).joined(separator: ".") + "."
        let own = keys.filter { $0.hasPrefix(section) }
        if !isShared, !host.isProxmox, !own.isEmpty, own == keys {
            _ = try await client.answer(to: SettingsAPI.apply())
        }
        return own.isEmpty
    }

    /// Repeats a test until it passes; `false` if it has not within `limit`. Errors, as during an
    /// election, count as failures.
    func wait(_ limit: Duration = patience, until test: () async throws -> Bool) async -> Bool {
        let end = ContinuousClock.now + limit
        while (try? await test()) != true {
            guard .now < end else { return false }
            // Cancelled only when the program ends.
            try? await Task.sleep(for: .milliseconds(500))
        }
        return true
    }
}

extension ProviderListAnswer {
    /// The provider of this name; `nil` if neither the cluster nor any member has it.
    subscript(name: String) -> ListedProvider? { providers.first { $0.name == name } }

    /// Whether every host says that only this provider needs its TSIG key.
    func isKeyFree(of name: String) -> Bool {
        self[name]?.members.allSatisfy { $0.sharesKey == false } == true
    }

    /// How the host that was asked gets on with a provider.
    func ownAccess(to name: String) -> ProviderAccess? {
        self[name]?.members.first { $0.node == node }
    }
}
