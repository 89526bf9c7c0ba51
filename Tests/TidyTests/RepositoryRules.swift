import Foundation

/// Rules about the repository as a whole.
enum RepositoryRules {
    /// Entries that have to be at the root of the repository.
    static let required: Set<String> = [
        ".gitignore", ".swift-format", "CHANGELOG.md", "CONTRIBUTING.md", "LICENSE", "Makefile",
        "Package.swift", "README.md", "SECURITY.md", "Sources", "Tests", "docs", "man",
    ]
    /// All entries that may be there.
    private static let allowed = SourceTree.read("tools/root-entries")?.lines ?? []

    /// Entries that are missing or do not belong there.
    static func strayEntries(_ entries: [String]) -> [String] {
        let missing = required.subtracting(entries).sorted().map { "\($0) is missing" }
        let stray = Set(entries).subtracting(allowed).sorted()
        return missing + stray.map { "\($0) does not belong at the root" }
    }

    /// Links from one document to another, or to a heading, that lead nowhere. `lookUp` gives the
    /// document at a path, `exists` whether there is anything.
    static func deadLinks(
        in file: SourceFile, lookUp: (String) -> SourceFile?, exists: (String) -> Bool
    ) -> [String] {
        file.lines.enumerated().flatMap { index, line in
            line.matches(of: #/\]\(([^)\s]+)\)/#).compactMap { match in
                let target = String(match.1)
                guard !target.contains("://"), !target.hasPrefix("mailto:") else { return nil }
                let parts = target.split(
                    separator: "#", maxSplits: 1, omittingEmptySubsequences: false)
                let path =
                    parts[0].isEmpty
                    ? file.path : resolved(String(parts[0]), from: file.directory)
                let isThere = exists(path)
                let hasHeading =
                    parts.count == 1
                    || lookUp(path).map { headings($0).contains(String(parts[1])) }
                        == true
                return isThere && hasHeading
                    ? nil : "\(file.path):\(index + 1): \(target) leads nowhere"
            }
        }
    }

    /// The targets below Sources that the document does not name.
    static func unexplainedTargets(_ files: [SourceFile], in document: SourceFile) -> [String] {
        let text = document.lines.filter { $0.hasPrefix("|") }.joined()
        return Set(files.compactMap { ImportRules.target(of: $0.path) }).sorted()
            .filter { !text.contains("`\($0)`") }.map { "\(document.path) has no row for \($0)" }
    }

    /// What is in one of Package.resolved, Package.swift and DEPENDENCIES.md and differs in
    /// another. Of Package.swift only what it pins is compared: the direct dependencies.
    static func dependencyDifferences(
        resolved: [String: String], pinned: [String: String], documented: [String: String]
    ) -> [String] {
        let names = Set(resolved.keys).union(documented.keys)
        let undocumented = names.sorted().compactMap { name in
            resolved[name] == documented[name]
                ? nil
                : "\(name): resolved \(resolved[name] ?? "not"), "
                    + "documented \(documented[name] ?? "not")"
        }
        let unpinned = pinned.sorted { $0.key < $1.key }.compactMap { name, version in
            resolved[name] == version
                ? nil : "\(name): pinned \(version), resolved \(resolved[name] ?? "not")"
        }
        return undocumented + unpinned
    }

    /// Versions by package in lower case, as Package.resolved has them.
    static func resolvedVersions(_ text: String) throws -> [String: String] {
        struct Resolved: Decodable {
            struct Pin: Decodable {
                struct State: Decodable { let version: String? }
                let identity: String
                let state: State
            }
            let pins: [Pin]
        }
        let resolved = try JSONDecoder().decode(Resolved.self, from: Data(text.utf8))
        return Dictionary(
            uniqueKeysWithValues: resolved.pins.map { ($0.identity, $0.state.version ?? "none") })
    }

    /// Versions by package in lower case, as Package.swift pins them.
    static func pinnedVersions(_ text: String) -> [String: String] {
        let matches = text.matches(of: #/\.package\(\s*url: "[^"]*\/([^"\/]+)", exact: "([^"]+)"/#)
        return Dictionary(
            uniqueKeysWithValues: matches.map { (String($0.1).lowercased(), String($0.2)) })
    }

    /// Packages that are asked for without an exact version.
    static func looseRequirements(_ text: String) -> Int {
        text.matches(of: #/\.package\((?!path:)/#).count - pinnedVersions(text).count
    }

    /// Versions by package in lower case: rows `| name | version | ...` of the document's tables.
    static func documentedVersions(_ file: SourceFile) -> [String: String] {
        var versions: [String: String] = [:]
        for line in file.lines {
            if let match = line.firstMatch(of: #/^\| ([\w.-]+) \| (\d+\.\d+\.\d+) \|/#) {
                versions[match.1.lowercased()] = String(match.2)
            }
        }
        return versions
    }

    /// The anchors of a document's headings, as Git forges make them.
    static func headings(_ file: SourceFile) -> Set<String> {
        Set(
            file.lines.filter { $0.hasPrefix("#") }.map { line in
                let title = line.drop { $0 == "#" || $0 == " " }.lowercased()
                return String(
                    title.compactMap { character -> Character? in
                        if character == " " { return "-" }
                        let isKept = character.isLetter || character.isNumber
                        return isKept || character == "-" || character == "_" ? character : nil
                    })
            })
    }

    private static func resolved(_ path: String, from directory: String) -> String {
        var parts = directory.split(separator: "/").map(String.init)
        for part in path.split(separator: "/") {
            if part == ".." {
                _ = parts.popLast()
            } else if part != "." {
                parts.append(String(part))
            }
        }
        return parts.joined(separator: "/")
    }
}
