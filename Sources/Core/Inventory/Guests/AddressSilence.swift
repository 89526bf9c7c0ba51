/// Why the addresses that a guest uses are not known: one of the constants here, or the words of
/// Proxmox or a guest agent.
///
/// Log and snapshots store the text alone, so the text of a constant never changes.
package struct AddressSilence: Hashable, Sendable {
    package let text: String

    package init(_ text: String) {
        self.text = text
    }

    package static let stopped = Self("stopped")
    package static let notAskedYet = Self("not asked yet")
    package static let starting = Self("it is starting and has no address yet")
    package static let locked = Self("not asked while Proxmox has it locked")
    package static let agentDisabled = Self("the guest agent is not enabled in the configuration")
    /// The state of a virtual machine whose process has never run the guest.
    package static let prelaunch = Self("prelaunch")
    /// What Proxmox answers when the guest agent does not.
    package static let agentNotRunning = Self("QEMU guest agent is not running")

    /// Proxmox VE 8 does not let the token ask the guest agent.
    package var isAgentForbidden: Bool { text.contains("VM.Monitor") }
}

extension AddressSilence: ExpressibleByStringInterpolation, CustomStringConvertible {
    package init(stringLiteral text: String) {
        self.init(text)
    }

    package var description: String { text }
}
