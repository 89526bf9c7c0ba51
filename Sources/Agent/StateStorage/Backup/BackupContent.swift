package import ClusterState
import Migration
import Records

/// The content of a backup: the replicated state, and the secrets that its sealed parts need.
/// If all hosts are lost, these exist nowhere else.
///
///     count (1) | number (8), secret (32), for each | snapshot
///
/// In format 2, which backups have from level 9 on, the host's settings stand before that:
///
///     length (4) | settings
package struct BackupContent: Sendable {
    /// The state without the journals of its zones.
    package let state: ReplicatedState
    /// The secrets with which keys in the state are sealed.
    package let secrets: [ClusterSecret]
    /// The encoded settings of the host that made the backup; `nil` in format 1.
    package let settings: [UInt8]?

    /// Encodes a state with the secrets that it needs.
    package static func encode(
        _ state: ReplicatedState, secrets: [ClusterSecret], settings: [UInt8]? = nil
    ) throws(SecretError) -> [UInt8] {
        var octets = settings.map { UInt32($0.count).networkOctets + $0 } ?? []
        octets.append(UInt8(secrets.count))
        for secret in secrets {
            octets += (0..<8).map { UInt8(truncatingIfNeeded: secret.id >> (56 - 8 * UInt64($0))) }
            octets += secret.forBackup
        }
        var copy = Migration.finished(state)
        copy.trimForBackup()
        return octets + copy.snapshot()
    }

    /// Decodes a backup. Throws if the bytes are not a backup, or one of a later version.
    package init(decoding whole: [UInt8], hasSettings: Bool = false) throws {
        let end = hasSettings ? 4 + whole.prefix(4).reduce(0) { $0 << 8 | Int($1) } : 0
        guard end <= whole.count else { throw SecretError.damaged }
        settings = hasSettings ? Array(whole[4..<end]) : nil
        let octets = Array(whole[end...])
        let size = 8 + ClusterSecret.octets
        let count = Int(octets.first ?? 0)
        let start = 1 + count * size
        guard octets.count > start else { throw SecretError.damaged }
        secrets = try (0..<count).map { place in
            let entry = octets[(1 + place * size)..<(1 + (place + 1) * size)]
            let id = entry.prefix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
            return try ClusterSecret(id: id, octets: Array(entry.dropFirst(8)))
        }
        state = try Migration.state(inBackup: Array(octets[start...]))
    }
}
