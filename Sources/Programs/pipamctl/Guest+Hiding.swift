import ArgumentParser
import Control
import ControlText

extension Guest {
    /// `pipamctl guest hide`
    struct Hide: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Stop publishing a guest: remove its names and addresses from all zones.",
            discussion: """
                They are removed at providers too. The guest stays hidden when it stops or \
                migrates, until guest unhide.
                """)

        @OptionGroup var common: CommonOptions
        @OptionGroup var trial: DryRunOption

        @Argument(
            help: "The guest's VMID, its name in Proxmox, or a published name or address.",
            completion: AgentCompletion.guests)
        var guest: String

        @Option(help: "The reason, which guest show and history display.")
        var comment: String?

        func run() async throws {
            try await common.withClient { client in
                let number = try await client.guestNumber(guest)
                var request = GuestHideRequest(vmid: number, comment: comment)
                request.dryRun = trial.dryRun
                _ = try await common.print(
                    GuestAPI.hide(request), of: client,
                    text: \.text)
            }
        }
    }

    /// `pipamctl guest unhide`
    struct Unhide: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Publish a hidden guest again.")

        @OptionGroup var common: CommonOptions
        @OptionGroup var trial: DryRunOption

        @Argument(
            help: "The guest's VMID, its name in Proxmox, or a published name or address.",
            completion: AgentCompletion.guests)
        var guest: String

        func run() async throws {
            try await common.withClient { client in
                let number = try await client.guestNumber(guest)
                var request = GuestHideRequest(vmid: number)
                request.dryRun = trial.dryRun
                _ = try await common.print(
                    GuestAPI.unhide(request), of: client, text: \.text)
            }
        }
    }
}
