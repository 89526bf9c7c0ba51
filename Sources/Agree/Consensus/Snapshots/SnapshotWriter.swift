import Glibc
import OpenSSL

/// A snapshot's file while it is written, on one thread.
package final class SnapshotWriter {
    /// The file's path until `SnapshotStore.keep` renames it.
    package let path: String
    private let file: File
    private var digest = SHA256Hasher()
    /// How many bytes were written so far.
    package private(set) var sizeOctets: UInt64 = 0
    private var isFinished = false

    init(path: String) throws(ConsensusError) {
        self.path = path
        file = try File(path, flags: O_WRONLY | O_CREAT | O_TRUNC)
    }

    /// Appends octets to the file.
    package func write(_ chunk: [UInt8]) throws(ConsensusError) {
        precondition(!isFinished, "\(path) is finished")
        try file.write(chunk)
        digest.update(chunk)
        sizeOctets += UInt64(chunk.count)
    }

    /// Waits until the file is on the disk, and returns its size and digest.
    package func finish() throws(ConsensusError) -> (sizeOctets: UInt64, sha256: [UInt8]) {
        precondition(!isFinished, "\(path) is finished")
        isFinished = true
        try file.sync()
        return (sizeOctets, digest.finish())
    }

    /// Removes the unfinished file.
    package func abandon() { try? Files.remove(path) }
}
