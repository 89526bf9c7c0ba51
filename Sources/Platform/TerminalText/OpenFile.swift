import Glibc

/// Reads and writes an open file or pipe as a whole. After a failure, `errno` has the reason.
package enum OpenFile {
    /// Reads to the end, or until there is more than `limit`; `nil` if that fails.
    package static func read(_ file: Int32, limit: Int) -> [UInt8]? {
        var octets: [UInt8] = []
        var part = [UInt8](repeating: 0, count: 65_536)
        while octets.count <= limit {
            let count = Glibc.read(file, &part, part.count)
            if count < 0, errno == EINTR { continue }
            guard count > 0 else { return count == 0 ? octets : nil }
            octets += part[..<count]
        }
        return octets
    }

    /// Returns whether all octets were written.
    package static func write(_ octets: [UInt8], to file: Int32) -> Bool {
        var rest = octets[...]
        while !rest.isEmpty {
            let count = rest.withUnsafeBytes { Glibc.write(file, $0.baseAddress, $0.count) }
            if count < 0, errno == EINTR { continue }
            guard count > 0 else { return false }
            rest = rest.dropFirst(count)
        }
        return true
    }
}
