import CSystemCalls
import Glibc
import GuardedFiles
import TerminalText

/// The files of the history, in one directory. Each file begins with the index up to which the
/// files before it reach, and has that index as its name. Only the last one is written to. If a
/// crash cuts off its end, the cluster's log brings those entries again.
package struct HistoryFiles {
    /// One file.
    package struct Segment: Hashable, Sendable {
        let path: String
        /// The index of the last log entry before this file.
        package let after: UInt64
        /// When the file was begun, in seconds since 1970.
        package let time: UInt64
        var octets: Int
    }

    /// The size at which a new file is begun.
    static let segmentOctets = 4 << 20
    /// The largest size of all files together.
    static let limitOctets = 256 << 20

    let directory: String
    private(set) var segments: [Segment] = []
    /// The index of the last log entry that the files cover; `nil` before there is a file.
    private(set) var seen: UInt64?
    private let keptSeconds: UInt64
    private var file: Int32 = -1
    /// Whether lines were appended since the last `settle`. Their log entry may be replayed after a
    /// restart.
    private var isOpen = false

    /// Reads which files there are. A missing directory is created with the first line.
    init(directory: String, keptSeconds: UInt64) {
        self.directory = directory
        self.keptSeconds = keptSeconds
        segments = Self.list(directory)
        if let last = segments.last { seen = mend(last) }
    }

    /// Removes an incomplete line and all lines of the last log entry, which may be incomplete too.
    /// Returns the index that the file covers then.
    private mutating func mend(_ segment: Segment) -> UInt64 {
        let lines = FileLines(path: segment.path)
        var last: UInt64?
        var before = segment.after
        // Where the lines of the last entry begin, if the file ends with lines of one.
        var end: Int?
        lines.forEachFromTheEnd { line, start in
            guard let line = HistoryLine(line) else { return true }
            let isItem = if case .item = line { true } else { false }
            guard isItem, line.index == (last ?? line.index) else {
                if last == nil { last = line.index } else { before = line.index }
                return false
            }
            last = line.index
            end = start
            return true
        }
        let whole = lines.octets.lastIndex(of: UInt8(ascii: "\n")).map { $0 + 1 } ?? 0
        let kept = end ?? whole
        // What could not be read now may be whole.
        let isRead = lines.octets.count == segment.octets
        if isRead, kept < segment.octets, truncate(segment.path, kept) == 0 {
            segments[segments.count - 1].octets = kept
        }
        return end == nil ? last ?? segment.after : before
    }

    private static func list(_ directory: String) -> [Segment] {
        var segments: [Segment] = []
        for name in FolderListing.names(in: directory) ?? [] {
            guard name.hasSuffix(".jsonl"), let after = UInt64(name.dropLast(6)) else { continue }
            let path = "\(directory)/\(name)"
            var status = pipam_file_status()
            guard pipam_status_of_path(path, &status) == 0 else { continue }
            segments.append(
                Segment(
                    path: path, after: after, time: beginning(of: path),
                    octets: Int(clamping: status.octets)))
        }
        return segments.sorted { $0.after < $1.after }
    }

    /// When a file was begun, from its first line; 0 if that cannot be read.
    private static func beginning(of path: String) -> UInt64 {
        let file = Glibc.open(path, O_RDONLY | O_CLOEXEC)
        guard file >= 0 else { return 0 }
        defer { close(file) }
        var octets = [UInt8](repeating: 0, count: 128)
        let count = read(file, &octets, octets.count)
        let line = octets.prefix(max(0, count)).prefix { $0 != UInt8(ascii: "\n") }
        guard case .seen(let seen) = HistoryLine(line) else { return 0 }
        return seen.time
    }
}

// MARK: - Writing

extension HistoryFiles {
    /// Adds the lines of one log entry. If it throws, nothing was added.
    mutating func append(
        _ lines: [UInt8], index: UInt64, atSeconds seconds: UInt64
    ) throws(HistoryError) {
        if file < 0 || segments.last.map({ $0.octets >= Self.segmentOctets }) ?? true {
            try open(after: seen ?? index, atSeconds: seconds)
        }
        try write(lines)
        seen = max(seen ?? 0, index)
        isOpen = true
    }

    /// Records that all entries up to `index` are covered, and waits until that is on the disk. The
    /// log does not bring them again, so a restart keeps all lines before this one.
    mutating func settle(_ index: UInt64, atSeconds seconds: UInt64) throws(HistoryError) {
        if let seen, index < seen || index == seen && !isOpen { return }
        let line = HistoryLine.Seen(seen: index, time: seconds)
        if seen == nil { seen = index }
        try append(HistoryLine.octets(line), index: index, atSeconds: seconds)
        isOpen = false
        guard fdatasync(file) == 0 else { throw HistoryError(directory, errno) }
    }

    private mutating func write(_ octets: [UInt8]) throws(HistoryError) {
        let before = segments[segments.count - 1].octets
        guard OpenFile.write(octets, to: file) else {
            let error = HistoryError(directory, errno)
            // An incomplete line would damage the next one.
            _ = ftruncate(file, before)
            throw error
        }
        segments[segments.count - 1].octets = before + octets.count
    }

    private mutating func open(after: UInt64, atSeconds seconds: UInt64) throws(HistoryError) {
        finish()
        // A full disk or a crash may have left a file without its first line, which has its time.
        let reused = segments.last.flatMap {
            (1..<Self.segmentOctets).contains($0.octets) ? $0 : nil
        }
        try Self.makeDirectory(directory)
        let path = reused?.path ?? "\(directory)/\(Self.padded(after)).jsonl"
        let opened = Glibc.open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0o600)
        guard opened >= 0 else { throw HistoryError(path, errno) }
        file = opened
        guard reused == nil else { return }
        segments.removeAll { $0.path == path }
        segments.append(Segment(path: path, after: after, time: seconds, octets: 0))
        do throws(HistoryError) {
            try write(HistoryLine.octets(HistoryLine.Seen(seen: after, time: seconds)))
        } catch {
            // The next attempt begins the file again.
            finish()
            throw error
        }
        prune(atSeconds: seconds)
    }

    /// Removes files that are too old or too much, but never the one that is written to.
    private mutating func prune(atSeconds seconds: UInt64) {
        var octets = segments.reduce(0) { $0 + $1.octets }
        while segments.count > 1 {
            // A file's last entries are as old as the next beginning that can be read.
            let end = segments.dropFirst().first { $0.time > 0 }?.time ?? seconds
            let isOld = end + keptSeconds < seconds
            guard isOld || octets > Self.limitOctets - Self.segmentOctets else { return }
            octets -= segments[0].octets
            unlink(segments[0].path)
            segments.removeFirst()
        }
    }

    /// Creates the directory and its parent.
    private static func makeDirectory(_ path: String) throws(HistoryError) {
        let parent = path.lastIndex(of: "/").map { String(path[..<$0]) } ?? "."
        for path in [parent, path] {
            guard mkdir(path, 0o700) == 0 || errno == EEXIST else {
                throw HistoryError(path, errno)
            }
        }
    }

    /// Twenty digits, so that the names sort by number.
    private static func padded(_ number: UInt64) -> String {
        let digits = String(number)
        return String(repeating: "0", count: 20 - digits.count) + digits
    }

    /// Closes the file.
    mutating func finish() {
        if file >= 0 { close(file) }
        file = -1
    }
}

/// Why the history cannot be written.
struct HistoryError: Error, Hashable, CustomStringConvertible {
    let path: String
    let reason: String

    init(_ path: String, _ code: Int32) {
        self.path = path
        reason = strerror(code).map { String(cString: $0) } ?? "error \(code)"
    }

    var description: String { "\(path): \(reason)" }
}
