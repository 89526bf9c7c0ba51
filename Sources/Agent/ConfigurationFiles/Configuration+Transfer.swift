package import DNSWire
package import Inventory
import Records

extension Configuration {
    /// Who may transfer whole zones from this host, and whom it notifies of changes.
    package struct Transfer: Equatable, Sendable {
        /// A key that messages are signed with.
        package struct Key: Equatable, Sendable {
            /// As it is sent in messages.
            package var name: DomainName
            /// The only algorithm it is used with.
            package var algorithm = TSIGAlgorithm.sha256
            /// The key in base64.
            package var secret: Secret

            /// The key itself; `nil` if `secret` is no base64, or empty.
            package var octets: [UInt8]? {
                DigitText.octets(base64: secret.exposed).flatMap { $0.isEmpty ? nil : $0 }
            }
        }

        /// A secondary name server.
        package struct Secondary: Equatable, Sendable {
            /// Where notifications are sent to.
            package var address: Endpoint
            /// The name of the key that both sign with.
            package var key: DomainName?
            /// It may transfer zones over TLS only.
            package var isOverTLSOnly = false
            /// SHA-256 of public keys, 32 octets each: its certificate must have one of them.
            package var publicKeys: Set<[UInt8]> = []
            /// The zones whose changes it is notified of; empty: all.
            package var zones: Set<DomainName> = []
        }

        /// Networks from which zones may be transferred.
        package var networks: [CIDR] = []
        /// Keys with which zones may be transferred.
        package var allowedKeys: [DomainName] = []
        /// All keys, sorted by name.
        package var keys: [Key] = []
        /// Servers that are notified of changes.
        package var secondaries: [Secondary] = []
        /// Zones are transferred over TLS only.
        package var isOverTLSOnly = false
        /// The most transfers at one time.
        package var limit = 16
        /// The time after which a transfer is ended.
        package var timeout = Duration.seconds(600)
        /// How long changes are collected before secondaries are notified.
        package var notifyDelay = Duration.seconds(2)

        package init() {}
    }
}
