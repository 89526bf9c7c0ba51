import Glibc

/// The rules about imports that Package.swift cannot state. SwiftPM checks all others.
enum ImportRules {
    /// What FoundationEssentials has beside pure functions.
    private static let impure = [
        "Date()", "Date.now", "UUID()", "FileManager", "ProcessInfo", "Locale.current",
        "TimeZone.current", "Calendar.current",
    ]

    /// The name of the target below Sources that a file belongs to.
    static func target(of path: String) -> String? {
        let parts = path.split(separator: "/")
        return parts.count > 3 && parts[0] == "Sources" ? String(parts[2]) : nil
    }

    /// Places where Core could reach a file, a clock or a socket.
    static func impurities(in files: [SourceFile]) -> [String] {
        let core = files.filter { $0.path.hasPrefix("Sources/Core/") }
        let allowed = Set(core.compactMap { target(of: $0.path) })
            .union(["FoundationEssentials", "SwiftProtobuf"])
        return core.filter { !$0.isGenerated }.flatMap { file in
            let calls = file.code.enumerated().flatMap { index, line in
                impure.filter { strstr(line, $0) != nil }.map { (module: $0, line: index + 1) }
            }
            return (imports(in: file).filter { !allowed.contains($0.module) } + calls).map {
                "\(file.path):\($0.line): Core must not use \($0.module)"
            }
        }
    }

    /// The modules that a program imports, directly or not, other than our own Swift targets.
    static func libraries(of program: String, in files: [SourceFile]) -> Set<String> {
        let imported = importsByTarget(files)
        var reached: Set = [program]
        var waiting = [program]
        while let name = waiting.popLast() {
            waiting += imported[name, default: []].filter { reached.insert($0).inserted }
        }
        return reached.subtracting(imported.keys)
    }

    /// Imports that a debug build accepts, and that the link of an optimised program refuses.
    static func refusedImports(in file: SourceFile, unlinked: Set<String>) -> [String] {
        let optimised = [
            "Sources/", "Dependencies/", "Benchmarks/", "Tests/Simulation/Simulation/",
            "Tests/Simulation/simulate/", "Tests/Support/RecordFiles/",
            "Tests/Support/TestSupport/", "Tests/Support/zone-server/",
        ]
        guard optimised.contains(where: file.path.hasPrefix) else { return [] }
        // Generated code has this fallback for other platforms.
        let fallback = [
            "#if canImport(FoundationEssentials)", "import FoundationEssentials", "#else",
        ]
        return imports(in: file).filter { module, line in
            unlinked.contains(module)
                && !file.code[..<(line - 1)].suffix(fallback.count).elementsEqual(fallback)
        }
        .map { "\(file.path):\($0.line): the optimised link refuses \($0.module)" }
    }

    /// The C modules of Sources/System that are imported by none or by several targets.
    /// `CSystemCalls` is for everybody, and `Mail` may use `CCurl` too, for SMTP.
    static func sharedSystemModules(in files: [SourceFile]) -> [String] {
        var imported = importsByTarget(files)
        imported["Mail"]?.remove("CCurl")
        let modules = files.filter { $0.path.hasPrefix("Sources/System/") }
            .compactMap { target(of: $0.path) }
        return Set(modules).subtracting(["CSystemCalls"]).sorted().compactMap { module in
            let names = imported.filter { $0.value.contains(module) }.keys.sorted()
            return names.count == 1
                ? nil : "\(module) is imported by \(names), wanted exactly one target"
        }
    }

    private static func importsByTarget(_ files: [SourceFile]) -> [String: Set<String>] {
        files.reduce(into: [:]) { imported, file in
            guard file.path.hasSuffix(".swift"), let name = target(of: file.path) else { return }
            imported[name, default: []].formUnion(imports(in: file).map(\.module))
        }
    }

    /// Modules that a file imports and the lines.
    static func imports(in file: SourceFile) -> [(module: String, line: Int)] {
        file.code.enumerated().compactMap { index, line in
            guard strstr(line, "import") != nil else { return nil }
            var words = line.split(whereSeparator: { $0 == " " || $0 == "." })[...]
            while let first = words.first,
                first.hasPrefix("@")
                    || ["package", "internal", "private", "public"].contains(first)
            {
                words.removeFirst()
            }
            guard words.first == "import", words.count > 1 else { return nil }
            let kinds: Set<Substring> = [
                "struct", "class", "enum", "func", "var", "let", "typealias", "protocol",
            ]
            let module = words.dropFirst().first { !kinds.contains($0) }
            return module.map { (String($0), index + 1) }
        }
    }
}
