import ArgumentParser
import Control
import ControlText
import Installer

/// `pipamctl cluster`
struct Cluster: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "cluster",
        abstract: "Show and change who belongs to the cluster.",
        subcommands: [
            Status.self, Members.self, Token.self, Join.self, Leave.self, Remove.self,
            Replace.self, Transfer.self, Recover.self,
        ])

    /// `pipamctl cluster status`
    struct Status: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "status",
            abstract: "Show the cluster's status as this node sees it.",
            discussion: """
                It shows the leader, the log's size and how far it is committed and applied, \
                whether all nodes have the same zones, and what waits for your decision. On the \
                leader it also shows how many voters answer, and how many more may fail. Without a \
                quorum nothing can be changed, but DNS still works.
                """)

        @OptionGroup var common: CommonOptions
        @OptionGroup var attention: AttentionOptions
        @OptionGroup var reading: ReadingOptions

        func run() async throws {
            try await common.show(reading.of(ClusterAPI.status()), text: \.text) { status in
                attention.exitCode && status.needsAttention
            }
        }
    }

    /// `pipamctl cluster members`
    struct Members: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "members",
            abstract: "List the members and the hosts that are joining.",
            discussion: """
                Only the leader knows how far each member lags. Without a leader, --stale shows \
                the members that this node knows.
                """)

        @OptionGroup var common: CommonOptions
        @OptionGroup var reading: ReadingOptions
        @OptionGroup var table: TableOptions

        func validate() throws { try table.check(ClusterMembersAnswer.self, common) }

        func run() async throws {
            try await common.show(reading.of(ClusterAPI.members()), text: \.text, in: table)
        }
    }

    /// `pipamctl cluster token`
    struct Token: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "token",
            abstract: "Make a token that lets one host join, once.",
            discussion: """
                The token is on the first line of the output. It is a secret, and cannot be shown \
                again. It becomes invalid when this agent restarts.
                """)

        @OptionGroup var common: CommonOptions

        @Option(
            help: ArgumentHelp(
                """
                How long the token is valid, from 1m to 24h: seconds, or a number with s, m, h or \
                d.
                """, valueName: "span"))
        var expires = TimeSpan(seconds: ClusterTokenRequest.defaultExpirySeconds)

        @Flag(
            help: """
                The host joins as a witness: it votes and keeps the log, but serves nothing. Its \
                configuration needs cluster.role = \"witness\".
                """)
        var witness = false

        func validate() throws {
            let bounds = ClusterTokenRequest.expirySecondsBounds
            guard bounds.contains(expires.seconds) else {
                throw ValidationError("--expires must be from 1m to 24h.")
            }
        }

        func run() async throws {
            try await common.show(
                ClusterAPI.makeToken(.init(expiresSeconds: expires.seconds, witness: witness)),
                text: \.text)
        }
    }

    /// `pipamctl cluster join`
    struct Join: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "join",
            abstract: "Join this host to a cluster, with a token from one of its members.",
            discussion: """
                Proxmox VE hosts join by themselves, and need no token.

                The command returns when the host is a member, or ten seconds after the token was \
                accepted; cluster status then shows the progress. The host becomes a voter when \
                the cluster needs one. If a member already has its name, it waits for cluster \
                replace, and the command exits with 2.
                """)

        @OptionGroup var common: CommonOptions

        @Argument(
            help: """
                The token, or - to read it from standard input. Every user of this host can read a \
                token on the command line while the command runs.
                """)
        var token: String?

        @Option(
            help: ArgumentHelp(
                "Read the token from the first non-empty line of this file.", valueName: "path"))
        var tokenFile: String?

        @Option(help: "Ask this member (host or host:port) instead of those in the token.")
        var address: String?

        func validate() throws {
            guard (token == nil) != (tokenFile == nil) else {
                throw ValidationError(
                    """
                    Give exactly one of these: the token, - for standard input, or --token-file.
                    """)
            }
        }

        func run() async throws {
            try await common.show(
                ClusterAPI.join(.init(token: try readToken(), address: address)), text: \.text,
                needsAttention: \.needsAttention)
        }

        private func readToken() throws -> String {
            if let token, token != "-" { return token }
            return try SecretInput.read(tokenFile)
        }
    }
}
