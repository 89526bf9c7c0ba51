import ConfigurationFiles
import Foundation
import GuardedFiles
import Inventory
import NodeEnrolment
import OpenSSL
import Synchronization

/// Hosts that share a directory, all in one temporary directory, with a clock of their own.
final class EnrolmentLab {
    /// The temporary directory.
    let path: String
    /// The directory that the hosts share.
    var place: ClusterDirectory
    /// Seconds since 1970.
    var now: Int64 = 1_800_000_000
    /// How long a host waits for a lock.
    var timing = DirectoryLock.Timing()

    static let day: Int64 = 86_400

    init() throws {
        // Hundreds of runs sync dozens of files each, so they use memory if they can.
        let memory = "/dev/shm/"
        let isWritable = FileManager.default.isWritableFile(atPath: memory)
        path =
            (isWritable ? memory : NSTemporaryDirectory()) + "pipam-enrolment-"
            + UUID().uuidString
        try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true)
        place = ClusterDirectory(path: "\(path)/common")
        timing.retryInterval = .milliseconds(2)
    }

    deinit { try? FileManager.default.removeItem(atPath: path) }

    /// The data directory of a host.
    func data(_ host: String) -> String { "\(path)/\(host)" }

    func request(_ host: String, name: String? = nil) throws -> EnrolmentRequest {
        guard let address = MemberAddress("\(name ?? host).example.com") else {
            throw OperationError.refused(reason: "no address", remedy: "")
        }
        var request = EnrolmentRequest(
            clusterDirectory: place, dataDirectory: data(host), name: name ?? host,
            addresses: [address],
            clusterName: "lab", nowSeconds: now)
        request.timing = timing
        return request
    }

    /// Runs `pipam enroll` on a host.
    @discardableResult
    func enroll(
        _ host: String, name: String? = nil, _ adjust: (inout EnrolmentRequest) -> Void = { _ in }
    ) async throws -> EnrolmentReport {
        var request = try request(host, name: name)
        adjust(&request)
        return try await Enrolment(request).run()
    }

    /// A member's credentials. Throws if its peers would not accept them.
    func credentials(_ host: String) throws -> CredentialFiles {
        guard let data = try GuardedDirectory(path: data(host)),
            let files = try CredentialFiles.read(in: data),
            let identity = try NodeIdentity.read(in: data), let cluster = identity.cluster
        else { throw OperationError.refused(reason: "no credentials", remedy: "") }
        if let objection = files.rejectionReason(uri: identity.uri(in: cluster), nowSeconds: now) {
            throw OperationError.refused(reason: objection, remedy: "")
        }
        return files
    }

    /// Whether a host accepts the certificate of another one.
    func trusts(_ host: String, _ other: String) throws -> Bool {
        let certificate = try credentials(other).certificate
        return try credentials(host).caCertificates.contains(where: certificate.isIssued)
    }

    /// The files below a directory, by relative path.
    func content(_ directory: String) throws -> [String: Data] {
        var content: [String: Data] = [:]
        for name in try FileManager.default.subpathsOfDirectory(atPath: directory) {
            content[name] = FileManager.default.contents(atPath: "\(directory)/\(name)")
        }
        return content
    }

    func write(_ text: String, to name: String, mode: Int = 0o600) throws {
        let file = "\(path)/\(name)"
        try Data(text.utf8).write(to: URL(fileURLWithPath: file))
        try FileManager.default.setAttributes([.posixPermissions: mode], ofItemAtPath: file)
    }

    func text(_ name: String) throws -> String {
        try String(contentsOfFile: "\(path)/\(name)", encoding: .utf8)
    }

    /// Removes the data directory of a host.
    func wipe(_ host: String) throws {
        try FileManager.default.removeItem(atPath: data(host))
    }

    func has(_ name: String) -> Bool { FileManager.default.fileExists(atPath: "\(path)/\(name)") }
}

/// Simulates a crash: after a number of steps, every further one fails, also the release of the
/// lock.
final class Crash: Sendable {
    private let left: Mutex<Int>

    init(after steps: Int) { left = Mutex(steps) }

    /// Whether the crash happened.
    var hasCome: Bool { left.withLock { $0 < 0 } }

    /// To be called before each change.
    var step: ClusterDirectory.Step {
        { (what) throws(OperationError) in
            let isAlive = self.left.withLock { left in
                left -= 1
                return left >= 0
            }
            guard isAlive else { throw .refused(reason: "crash: \(what)", remedy: "none") }
        }
    }
}
