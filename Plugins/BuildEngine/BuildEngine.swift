import Foundation
import PackagePlugin

/// Builds the consensus engine, which is Go, into .build/etcdraft. The target gets a source file
/// with the engine's hash, since SwiftPM links again only after a change of what it compiles.
@main struct BuildEngine: BuildToolPlugin {
    func createBuildCommands(context: PluginContext, target: any Target) throws -> [Command] {
        let root = context.package.directoryURL
        try MissingPackages.check(list: root.appending(path: "tools/build-packages"))
        let engine = root.appending(path: "Sources/System/CEtcdRaft")
        let sources = try FileManager.default.subpathsOfDirectory(atPath: engine.path).sorted()
            .map { engine.appending(path: $0) }
        let hash = context.pluginWorkDirectoryURL.appending(path: "EngineHash.swift")
        return [
            .buildCommand(
                displayName: "Building the consensus engine",
                executable: engine.appending(path: "build"),
                arguments: [root.appending(path: ".build/etcdraft").path, hash.path],
                // apt may bring another etcd or Go.
                inputFiles: sources + [URL(filePath: "/var/lib/dpkg/status")], outputFiles: [hash])
        ]
    }
}

/// Stops a build before anything is compiled.
private struct MissingPackages: Error, CustomStringConvertible {
    let names: [Substring]

    /// - Parameter list: each line has one of Debian's packages, and a file that it installs.
    static func check(list: URL) throws {
        let lines = try String(contentsOf: list, encoding: .utf8).split(whereSeparator: \.isNewline)
        let missing = lines.map { $0.split(separator: " ") }
            .filter { !FileManager.default.fileExists(atPath: String($0[1])) }
        if !missing.isEmpty { throw MissingPackages(names: missing.map { $0[0] }) }
    }

    var description: String {
        "pipam needs packages of Debian 12 or 13 that are missing here: sudo apt install "
            + names.joined(separator: " ")
    }
}
