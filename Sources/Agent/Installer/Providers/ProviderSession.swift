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
        try await options.run {
            guard geteuid() == 0 else {
                throw ControlError.notPermitted(
                    "this changes files that belong to root", remedy: "run it as root")
            }
            let session = Self(
                options: options, host: try SetupHost(root: ""), service: try .init())
            if let home = await session.client.otherHome() {
                throw ControlError.conflict(
                    "only home writes to providers", remedy: "run this on a host of \(home)")
            }
            try await body(session)
        }
    }

    var socket: String { options.socket }
    var client: ControlClient { ControlClient(socketPath: socket) }
    var hasTerminal: Bool { options.hasTerminal }
    var isAsked: Bool { options.isAsked }
    var questions: SetupQuestions { SetupQuestions(given: .init(), isAsked: isAsked) }

    /// Prints lines, which may quote a server.
    func say(_ lines: String...) throws { try say(lines) }

    func say(_ lines: [String]) throws { try options.say(lines) }

    /// Returns if the person agrees to what was shown. A dry run ends here.
    func confirm(isSure: Bool) throws { try options.confirm(isSure: isSure) }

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
