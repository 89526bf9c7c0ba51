package import GuardedFiles
import OpenSSL
import Synchronization
import Threads

/// The present credentials of this node. `pipam enroll` renews the files while the agent runs, and
/// new connections use the new ones without a restart.
package final class NodeCredentials: Sendable {
    /// The certificate, key and CAs for mutual TLS with peers.
    package struct TLSCredentials: Equatable, Sendable {
        /// The node's certificate, in PEM form.
        package let certificatePEM: String
        /// The node's private key, in PEM form.
        package let keyPEM: String
        /// The CAs that peers are checked against, in PEM form.
        package let trustPEM: String
        /// The URI that names this node in the certificate.
        package let uri: String
    }

    /// What `refresh` found.
    package enum Change: Equatable, Sendable {
        /// The files have not changed.
        case none
        /// The files are new and used from now on.
        case renewed
        /// The files are unusable; the previous ones stay in use. Each reason is returned once.
        case unusable(reason: String)
    }

    /// How often the files are read.
    package static let interval = Duration.seconds(5)

    private struct State {
        var material: TLSCredentials
        /// The SHA-256 digest of the files that were last loaded.
        var fileDigest: [UInt8]
        var problem: String?
    }

    private let path: String
    private let state: Mutex<State>

    /// Loads the credentials from a data directory. Throws if they are missing or unusable.
    package init(dataDirectory path: String) throws(OperationError) {
        self.path = path
        let (material, seen) = try Self.read(path)
        state = Mutex(State(material: material, fileDigest: seen))
    }

    /// The credentials for new connections.
    package var current: TLSCredentials { state.withLock { $0.material } }

    /// Reads the files again, and uses them if they are new and valid.
    package func refresh() -> Change {
        if isUnchanged { return .none }
        do {
            let (material, seen) = try Self.read(path)
            return state.withLock { state in
                state.problem = nil
                guard seen != state.fileDigest else { return .none }
                state.fileDigest = seen
                state.material = material
                return .renewed
            }
        } catch {
            let reason = "\(error)"
            return state.withLock { state in
                guard state.problem != reason else { return .none }
                state.problem = reason
                return .unusable(reason: reason)
            }
        }
    }

    private var isUnusable: Bool { state.withLock { $0.problem != nil } }

    /// Whether the files are valid and have not changed.
    private var isUnchanged: Bool {
        guard let directory = try? GuardedDirectory(path: path),
            let octets = try? CredentialFiles.octets(in: directory)
        else { return false }
        let seen = SHA256Digest.of(octets)
        return state.withLock { $0.problem == nil && $0.fileDigest == seen }
    }

    /// Calls `refresh` every `interval` until the task is cancelled, and `report` after each
    /// change. It gets `.none` if unusable files were replaced by those in use.
    package func watch(report: @Sendable (Change) async -> Void) async {
        while !Task.isCancelled {
            // Cancellation ends the wait, and the loop with it.
            await Task.pause(untilBeat: Self.interval)
            guard !Task.isCancelled else { return }
            let wasUnusable = isUnusable
            let change = refresh()
            if change != .none || wasUnusable && !isUnusable { await report(change) }
        }
    }

    private static func read(_ path: String) throws(OperationError) -> (TLSCredentials, [UInt8]) {
        guard let directory = try GuardedDirectory(path: path),
            let files = try CredentialFiles.read(in: directory)
        else {
            throw .refused(
                reason: "\(path) holds no credentials of this node",
                remedy: "run pipam enroll as root, or pipamctl cluster join with a token")
        }
        guard let uri = files.certificate.uris.first, files.certificate.uris.count == 1,
            files.caCertificates.contains(where: files.certificate.isIssued)
        else {
            throw .damaged(
                path: "\(path)/\(CredentialFiles.directoryName)",
                reason: "no CA of the bundle issued the certificate",
                remedy: "run pipam enroll as root, or join again with a token")
        }
        let certificate: String
        do { certificate = try files.certificate.pem } catch { throw .cryptography(error) }
        let material = TLSCredentials(
            certificatePEM: certificate, keyPEM: files.key.pem, trustPEM: files.bundlePEM,
            uri: uri)
        let seen = SHA256Digest.of(Array(files.nodePEM.utf8) + [0] + Array(files.bundlePEM.utf8))
        return (material, seen)
    }
}

extension NodeCredentials.TLSCredentials: CustomReflectable {
    /// Hides the secret from dumps.
    package var customMirror: Mirror { Mirror(self, children: ["uri": uri]) }
}

extension NodeCredentials.TLSCredentials: CustomStringConvertible {
    /// Names the node without revealing its private key.
    package var description: String { "credentials of \(uri)" }
}
