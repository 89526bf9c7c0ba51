import Synchronization

/// The cluster's secrets that this node has. Any thread may use it.
package final class SecretStore: Sendable {
    private let secrets = Mutex<[UInt64: ClusterSecret]>([:])

    package init() {}

    /// The latest secret; `nil` before the first.
    package var current: ClusterSecret? {
        secrets.withLock { $0.max { $0.key < $1.key }?.value }
    }

    /// All secrets, the latest first. Values derived from an earlier one may still be in use.
    package var all: [ClusterSecret] {
        secrets.withLock { $0.values.sorted { $0.id > $1.id } }
    }

    /// Encrypts octets with the latest secret, so that only full members can open them, and only
    /// for the same purpose.
    package func seal(_ octets: [UInt8], for purpose: String) throws(SecretError) -> [UInt8] {
        guard let current else { throw .none }
        return try current.seal(octets, for: purpose)
    }

    /// Decrypts octets that were sealed with any of these secrets.
    package func open(_ sealed: [UInt8], for purpose: String) throws(SecretError) -> [UInt8] {
        guard let id = ClusterSecret.id(of: sealed) else { throw .damaged }
        guard let secret = secrets.withLock({ $0[id] }) else { throw .unknown(id: id) }
        return try secret.open(sealed, for: purpose)
    }

    /// Whether this node has the secret with this number.
    package func knows(_ id: UInt64) -> Bool { secrets.withLock { $0[id] != nil } }

    /// Adds a secret.
    package func add(_ secret: ClusterSecret) {
        secrets.withLock { $0[secret.id] = secret }
    }

    /// Removes all other secrets.
    func keep(only ids: Set<UInt64>) {
        secrets.withLock { secrets in
            for id in secrets.keys where !ids.contains(id) { secrets[id] = nil }
        }
    }
}
