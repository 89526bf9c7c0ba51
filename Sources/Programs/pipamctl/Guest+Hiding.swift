import ArgumentParser
import Control
import ControlText

extension Guest {
    /// `pipamctl guest hide`
    struct Hide: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "hide",
            abstract: "Stop publishing a guest: remove its names and addresses from all zones.",
            discussion: """
                They are removed at providers too. The guest stays hidden when it stops or \
                migrates, until guest unhide.
                """)

        @OptionGroup var common: CommonOptions
        @OptionGroup var trial: DryRunOption

        @OptionGroup var guest: GuestArgument

        @Option(help: "The reason, which guest show and history display.")
        var comment: String?

        func run() async throws {
            let number = try await guest.vmid(common)
            var request = GuestHideRequest(vmid: number, comment: comment)
            request.dryRun = trial.dryRun
            try await common.show(GuestAPI.hide(request), text: \.text)
        }
    }

    /// `pipamctl guest unhide`
    struct Unhide: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "unhide",
            abstract: "Publish a hidden guest again.")

        @OptionGroup var common: CommonOptions
        @OptionGroup var trial: DryRunOption

        @OptionGroup var guest: GuestArgument

        func run() async throws {
            let number = try await guest.vmid(common)
            var request = GuestHideRequest(vmid: number)
            request.dryRun = trial.dryRun
            try await common.show(GuestAPI.unhide(request), text: \.text)
        }
    }
}
