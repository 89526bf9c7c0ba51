import CSystemCalls

/// A file's size and time of change. Whoever may enter its directory can see them.
package struct FileStamp: Equatable, Sendable {
    private let octets: UInt64
    /// When the content was last changed, in seconds since 1970.
    package let changedSeconds: Int64

    /// `nil` if there is no regular file.
    package init?(_ path: String) {
        var status = pipam_file_status()
        guard pipam_status_of_path(path, &status) == 0, status.kind == pipam_file_regular else {
            return nil
        }
        octets = status.octets
        changedSeconds = status.changed_seconds
    }
}
