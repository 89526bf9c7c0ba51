import CSystemCalls
import GuardedFiles

/// Measures the disk usage of a directory.
enum DirectorySize {
    /// The log has fewer levels of directories; this only limits the recursion.
    private static let maximumDepth = 4

    /// The space of all files together. Files that cannot be read count as 0.
    static func octets(below path: String, depth: Int = 0) -> UInt64 {
        guard depth < maximumDepth else { return 0 }
        var total: UInt64 = 0
        for name in FolderListing.names(in: path) ?? [] {
            var status = pipam_file_status()
            guard pipam_status_of_name("\(path)/\(name)", &status) == 0 else { continue }
            if status.kind == pipam_file_directory {
                total += octets(below: "\(path)/\(name)", depth: depth + 1)
            } else {
                total += status.disk_octets
            }
        }
        return total
    }
}
