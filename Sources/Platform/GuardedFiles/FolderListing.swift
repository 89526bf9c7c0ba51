import Glibc

/// Lists what is in a folder.
package enum FolderListing {
    /// The names in a folder, sorted, without `.` and `..`. `nil` if it cannot be read; `errno`
    /// then has the reason.
    package static func names(in folder: String) -> [String]? {
        guard let stream = opendir(folder) else { return nil }
        defer { closedir(stream) }
        var names: [String] = []
        while let name = nextName(in: stream) {
            if name != ".", name != ".." { names.append(name) }
        }
        guard errno == 0 else { return nil }
        return names.sorted()
    }

    /// Reads the next name from a directory stream. Returns `nil` at the end, with an `errno` of 0,
    /// or after an error.
    static func nextName(in stream: OpaquePointer) -> String? {
        errno = 0
        guard let entry = readdir(stream) else { return nil }
        return withUnsafeBytes(of: entry.pointee.d_name) { field in
            String(decoding: field.prefix { $0 != 0 }, as: UTF8.self)
        }
    }
}
