extension Configuration {
    /// A DNS hosting service that is written to through an external-dns webhook provider.
    package struct Webhook: Equatable, Sendable {
        /// The operator's name for the webhook, in lower case: letters, digits, `-` and `_`.
        package var name: String
        /// Scheme, host and port of the provider.
        package var url = "http://127.0.0.1:8888"
        /// The records that the provider gets; at least one zone.
        package var view: ZoneView
        /// Whether the webhook's section sets `zones`, instead of defaulting to all forward zones.
        package var listsZones = false
        /// Whether pipam writes to the provider's zones without an operator's approval.
        package var isAutomaticallyApproved = false
        /// The timeout for writing one batch of changes.
        package var timeout = Duration.seconds(10)
        /// How long changes are collected before they are written together.
        package var delay = Duration.seconds(5)
    }
}
