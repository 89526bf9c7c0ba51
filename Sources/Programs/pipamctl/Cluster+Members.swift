import ArgumentParser
import Control
import ControlText

extension Cluster {
    /// `pipamctl cluster leave`
    struct Leave: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "leave",
            abstract: "Remove this host from the cluster, after handing over leadership.",
            discussion: """
                Afterwards, pipam reset lets the host join again, and pipam reset --alone gives it \
                a cluster of its own. The last member cannot leave.
                """)

        @OptionGroup var common: CommonOptions

        @Flag(help: "Leave even if most of the remaining voters do not answer.")
        var force = false

        func run() async throws {
            try await common.show(ClusterAPI.leave(.init(force: force)), text: \.leavingText)
        }
    }

    /// `pipamctl cluster remove`
    struct Remove: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "remove",
            abstract: "Remove a member that will not come back.",
            discussion: "The host cannot join again as the same node.")

        @OptionGroup var common: CommonOptions

        @Argument(help: "The member's name or id.", completion: AgentCompletion.members)
        var node: String

        @Flag(help: "Remove it even if most of the remaining voters do not answer.")
        var force = false

        func run() async throws {
            try await common.show(ClusterAPI.remove(.init(node: node, force: force)), text: \.text)
        }
    }

    /// `pipamctl cluster replace`
    struct Replace: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "replace",
            abstract: "Let a reinstalled host take the place of the member whose name it has.",
            discussion: """
                If the host does not ask to join within 20 seconds, the command fails, but the \
                host still takes the place when it asks.
                """)

        @OptionGroup var common: CommonOptions

        @Argument(
            help: "The name that the member and the reinstalled host share.",
            completion: AgentCompletion.members)
        var node: String

        func run() async throws {
            try await common.show(ClusterAPI.replace(node), text: \.text)
        }
    }

    /// `pipamctl cluster transfer`
    struct Transfer: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "transfer",
            abstract: "Hand leadership to another voter.")

        @OptionGroup var common: CommonOptions

        @Argument(
            help: "The new leader's name or id (default: the most up-to-date voter).",
            completion: AgentCompletion.members)
        var node: String?

        func run() async throws {
            try await common.show(ClusterAPI.transfer(node), text: \.text)
        }
    }

    /// `pipamctl cluster recover`
    struct Recover: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "recover",
            abstract: "Continue with this node alone after the majority is lost for good.",
            discussion: ClusterRecoverAnswer.explanation.replacing("\n", with: " ")
                + """
                \n\nThe command is refused while this node knows a leader, or while a host that \
                has removed this one answers. On success the agent exits, and runs alone when \
                it is started again. The old log stays in /var/lib/pipam under another name.
                """)

        @OptionGroup var common: CommonOptions

        @Flag(
            name: .customLong("yes-i-lost-the-majority"),
            help: "Confirm that the majority is lost for good.")
        var isMajorityLost = false

        func validate() throws {
            guard isMajorityLost else {
                throw ValidationError(
                    "\(ClusterRecoverAnswer.explanation)\n\n"
                        + "If that is so, add --yes-i-lost-the-majority.")
            }
        }

        func run() async throws {
            try await common.show(ClusterAPI.recover(.init(majorityIsLost: true)), text: \.text)
        }
    }
}
