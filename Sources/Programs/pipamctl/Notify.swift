import ArgumentParser
import Control

/// `pipamctl notify`
struct Notify: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "notify",
        abstract: "Test notifications; pipamctl setup --notify turns them on.",
        subcommands: [Test.self])

    struct Test: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "test",
            abstract: "Send a test mail to root, which Proxmox passes to its notification targets.",
            discussion: "The agent of this host sends it, also while notifications are off.")

        @OptionGroup var common: CommonOptions

        func run() async throws {
            try await common.show(NotifyAPI.test(), text: \.text)
        }
    }
}

extension TestMailAnswer {
    fileprivate var text: String {
        """
        This host's mail server has accepted a test message for \(recipient).
        It arrives in Proxmox as type system-mail with severity unknown, so a matcher on severity
        may drop it. If you get nothing, check Datacenter > Notifications.

        """ + (isEnabled ? "" : "Notifications are off; pipamctl setup --notify turns them on.\n")
    }
}
