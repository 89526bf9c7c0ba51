import Control
import TerminalText

extension SetupQuestions {
    /// Whether problems are sent by mail; `nil` to leave it as it is. A Proxmox host asks once.
    func sendsMail(_ settings: SetupSettings) throws -> Bool? {
        let isShared = settings.shared != nil
        if isShared, !allHostsKnow(.mail), settings.sendsMail == nil {
            guard given.sendsMail == true else { return nil }
            throw ControlError.conflict(
                "--notify needs version 0.5.0 on every host, since older ones refuse the setting",
                remedy: "upgrade the hosts that pipamctl cluster members shows with an older one")
        }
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
