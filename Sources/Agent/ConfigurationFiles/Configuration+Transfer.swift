package import Inventory
import Records
package import TSIG

extension Configuration {
    /// Who may transfer zones from this host, and which secondaries get NOTIFY.
    package struct Transfer: Equatable, Sendable {
        /// A TSIG key.
        package struct Key: Equatable, Sendable {
            /// The key's name, as sent in TSIG records.
            package var name: DomainName
            /// The only algorithm that the key is used with.
            package var algorithm = TSIGAlgorithm.sha256
            /// The key in base64.
            package var secret: Secret

            /// The decoded key; `nil` if `secret` is empty or not base64.
            package var octets: [UInt8]? {
                DigitText.octets(base64: secret.exposed).flatMap { $0.isEmpty ? nil : $0 }
            }

            /// The key for signatures; `nil` without a valid secret.
            package var signingKey: TSIGKey? {
                octets.map { TSIGKey(name: name.wire, algorithm: algorithm, secret: $0) }
            }
        }

        /// A secondary name server.
        package struct Secondary: Equatable, Sendable {
            /// The address that NOTIFY is sent to.
            package var address: Endpoint
            /// The name of the TSIG key shared with this server.
            package var key: DomainName?
            /// Whether this secondary may transfer zones over TLS only.
            package var isOverTLSOnly = false
            /// Pinned public keys (SHA-256, 32 bytes each); its certificate must have one of them.
            package var publicKeys: Set<[UInt8]> = []
            /// The zones for which this secondary gets NOTIFY; empty: all.
            package var zones: Set<DomainName> = []
        }

        /// Networks from which zones may be transferred.
        package var networks: [CIDR] = []
        /// The names of the TSIG keys that authorise zone transfers.
        package var allowedKeys: [DomainName] = []
        /// All TSIG keys, sorted by name.
        package var keys: [Key] = []
        /// Servers that are notified of changes.
        package var secondaries: [Secondary] = []
        /// Zones are transferred over TLS only.
        package var isOverTLSOnly = false
        /// The maximum number of concurrent zone transfers.
        package var limit = 256
        /// The time limit for one zone transfer.
        package var timeout = Duration.seconds(600)
        /// How long changes are collected before secondaries are notified.
        package var notifyDelay = Duration.seconds(2)

        /// Whether transfers or NOTIFY are signed with this key.
        package func uses(_ key: DomainName) -> Bool {
            allowedKeys.contains(key) || secondaries.contains { $0.key == key }
        }

        /// Where the secret of this key was read, in words; `nil` if there is no such key.
        package func secretPlace(of key: DomainName?) -> String? {
            keys.first { $0.name == key }?.secret.origin.place
        }
    }
}
