/// The operations on notifications by mail.
/// - Group: agent
package enum NotifyAPI {
    /// Send a test message to root.
    /// - ID: sendTestMail
    package static let test = ControlOperation<Void, TestMailAnswer>(.post("/v1/notify/test"))
}

/// The answer of `POST /v1/notify/test`.
package struct TestMailAnswer: Codable, Hashable, Sendable {
    /// The address for which this host's mail server has accepted the message.
    package let recipient: String
    /// Whether this host sends problems.
    package let isEnabled: Bool

    package init(recipient: String, isEnabled: Bool) {
        self.recipient = recipient
        self.isEnabled = isEnabled
    }
}
