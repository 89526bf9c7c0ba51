import ClusterMembership
import ConfigurationFiles
import Control
import ControlServing
import Mail
import Monitor

/// Sends a test mail, to check that notifications are delivered.
struct NotifyOperations: Sendable {
    let host: String
    let files: SettingsProposer?
    let webLinks: WebLinks

    var routes: [Route] { [Route(NotifyAPI.test, test)] }

    /// Sends a message, also while notifications are off. It counts towards no limit.
    func test() async throws(ControlError) -> TestMailAnswer {
        let lines =
            ["This is a test. pipam's problems reach you the same way.", ""]
            + MailText.footer(host: host, page: webLinks.page())
        do {
            try await LocalMail(host: host, subject: "pipam on \(host): Test", lines: lines).send()
        } catch {
            throw .unavailable(
                "\(error)",
                remedy: error.status == nil
                    ? "check systemctl status 'postfix*', and that it listens on loopback"
                    : "see why in the mail server's log: journalctl -u 'postfix*' -n 20")
        }
        return TestMailAnswer(
            recipient: LocalMail.recipient,
            isEnabled: files?.loaded.configuration.sendsMail ?? false)
    }
}
