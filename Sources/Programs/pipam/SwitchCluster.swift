import ArgumentParser
import Glibc
import GuardedFiles
import NodeEnrolment
import TerminalText

/// `pipam switch-cluster`
struct SwitchCluster: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "switch-cluster",
        abstract: "Move this site's hosts into another cluster; pipamctl site starts this.")

    @OptionGroup var common: CommonOptions

    @Flag(help: "Only check that this could be done.")
    var dryRun = false

    func run() async throws {
        guard isatty(STDIN_FILENO) == 0 else {
            throw ValidationError(
                "Only pipamctl starts this. Run pipamctl site join or site leave.")
        }
        try await failing {
            let request =
                dryRun ? nil : OpenFile.read(STDIN_FILENO, limit: KnownSites.maximumOctets) ?? []
            try await ClusterSwitch.run(
                request, path: common.config, environment: common.environment)
        }
    }
}
