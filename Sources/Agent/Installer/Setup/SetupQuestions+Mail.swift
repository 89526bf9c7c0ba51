import Control
import TerminalText

extension SetupQuestions {
    /// Whether problems are sent by mail; `nil` to leave it as it is. A Proxmox host asks once.
    func sendsMail(_ settings: SetupSettings) throws -> Bool? {
        let isShared = settings.shared != nil
        guard given.sendsMail == nil, settings.sendsMail == nil, isShared, asksAll else {
            return given.sendsMail
        }
        try StandardStreams.emit(
            prose: """

                Problems that last five minutes can reach you through Proxmox's notifications, as
                mail to root: ten messages a day at most. pipamctl notify test sends one.

                """)
        return try ask("Send notifications", "yes", Self.isYes)
    }
}
