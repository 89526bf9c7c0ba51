package import ClusterState
import Inventory

/// The content of a backup: the replicated state, and the secrets that its sealed parts need.
/// If all hosts are lost, these exist nowhere else.
///
///     count (1) | number (8), secret (32), for each | snapshot
package struct BackupContent: Sendable {
    /// The state without the journals of its zones.
    package let state: ReplicatedState
    /// The secrets with which keys in the state are sealed.
    package let secrets: [ClusterSecret]

    /// Encodes a state with the secrets that it needs.
    package static func encode(
        _ state: ReplicatedState, secrets: [ClusterSecret]
    ) throws(SecretError) -> [UInt8] {
        var octets = [UInt8(secrets.count)]
        for secret in secrets {
            octets += (0..<8).map { UInt8(truncatingIfNeeded: secret.id >> (56 - 8 * UInt64($0))) }
            octets += secret.forBackup
        }
        var copy = state
        copy.trimForBackup()
        return octets + copy.snapshot()
    }

    /// Decodes a backup. Throws if the bytes are not a backup, or one of a later version.
    package init(decoding octets: [UInt8]) throws {
        let size = 8 + ClusterSecret.octets
        let count = Int(octets.first ?? 0)
        let start = 1 + count * size
        guard octets.count > start else { throw SecretError.damaged }
        secrets = try (0..<count).map { place in
            let entry = octets[(1 + place * size)..<(1 + (place + 1) * size)]
            let id = entry.prefix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
            return try ClusterSecret(id: id, octets: Array(entry.dropFirst(8)))
        }
        state = try ReplicatedState(snapshot: Array(octets[start...]))
    }
}
