package import Foundation

/// Where the programs are that tests start.
package enum Programs {
    /// The folder of Package.swift.
    package static let root = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
        .deletingLastPathComponent().deletingLastPathComponent().deletingLastPathComponent()

    /// The folder of `pipam`, `pipamctl` and `pipam-observer`: the one that `PIPAM_PROGRAMS` names,
    /// else that of the debug build.
    package static let shipped = URL(
        fileURLWithPath: ProcessInfo.processInfo.environment["PIPAM_PROGRAMS"] ?? ".build/debug",
        relativeTo: root
    ).absoluteURL

    package static let pipam = shipped.appendingPathComponent("pipam")
    package static let pipamctl = shipped.appendingPathComponent("pipamctl")
    package static let observer = shipped.appendingPathComponent("pipam-observer")

    /// The link itself: the Python that it leads to lacks the packages of Tests/Servers/install.
    package static let python = root.appendingPathComponent(".build/servers/bin/python")

    /// A program that is built for tests alone, such as `simulate`.
    package static func helper(_ name: String) -> URL {
        root.appendingPathComponent(".build/debug/\(name)")
    }

    /// A script of Tests/Servers.
    package static func script(_ name: String) -> URL {
        root.appendingPathComponent("Tests/Servers/\(name)")
    }
}
