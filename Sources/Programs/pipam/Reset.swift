import ArgumentParser
import Control
import PipamAgent
import TerminalText

/// `pipam reset`
struct Reset: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "reset",
        abstract: "Put this host's state aside, and let it join under a new identity.",
        discussion: """
            Run it as root. It says what it will do, asks, and restarts the agent. The old state \
            is kept below data_dir, in the folder "former". It refuses if the other members \
            would lose their majority. The exit status is 2 if you did not agree, and 1 after a \
            refusal or failure.
            """)

    @OptionGroup var common: CommonOptions

    @Flag(help: "Found a cluster of its own, as for a host that was split off its Proxmox cluster.")
    var alone = false

    @Flag(
        name: .customLong("yes-i-lost-the-others"),
        help: "Confirm that the members which do not answer are lost for good.")
    var areOthersLost = false

    @Flag(help: "Show what would be done, and change nothing.")
    var dryRun = false

    @Flag(help: "Do not ask.")
    var yes = false

    func run() async throws {
        try await failing {
            let reset = try await HostReset(
                path: common.config, environment: common.environment, isAlone: alone,
                areOthersLost: areOthersLost)
            try StandardStreams.emit(
                "This host gets a new identity.\n" + section("Steps", reset.steps)
                    + section("Afterwards", reset.advice))
            guard !dryRun else { return }
            guard yes || Terminal.agrees(to: "\nReset this host?") else {
                throw ControlError.conflict(
                    "nothing was changed", remedy: "add --yes to reset this host")
            }
            try await reset.perform()
            try StandardStreams.emit("\nDone. pipamctl status shows how the host is doing.\n")
        }
    }
}
