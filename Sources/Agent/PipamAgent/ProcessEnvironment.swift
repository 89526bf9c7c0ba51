import Glibc
import OpenSSL

/// The environment of this process.
package enum ProcessEnvironment {
    /// Sets up the system's libraries. Call it before anything else.
    package static func prepareLibraries() { OpenSSLLibrary.keepUntilExit() }

    /// All variables. Invalid UTF-8 is replaced by U+FFFD.
    package static var all: [String: String] {
        var variables: [String: String] = [:]
        var entry = environ
        while let text = entry.pointee {
            let parts = String(cString: text).split(
                separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            if parts.count == 2 {
                variables[String(parts[0])] = String(parts[1])
            }
            entry += 1
        }
        return variables
    }
}
