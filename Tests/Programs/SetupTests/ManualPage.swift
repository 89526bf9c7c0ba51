import Foundation
import TestServers

/// A page of the operator's manual, in Markdown or as a man page.
struct ManualPage {
    let path: String
    /// The examples, without their indentation.
    private(set) var blocks: [String] = []
    /// What stands in backquotes in the running text.
    private(set) var quotes: [String] = []

    /// The pages that the package installs.
    static func all() throws -> [ManualPage] {
        let paths = try ["docs", "man"].flatMap { folder in
            try FileManager.default.subpathsOfDirectory(atPath: "\(Programs.root.path)/\(folder)")
                .filter { folder == "man" || $0.hasSuffix(".md") && !$0.hasPrefix("development/") }
                .map { "\(folder)/\($0)" }
        }
        return try (["README.md", "SECURITY.md"] + paths.sorted()).map { path in
            let file = Programs.root.appendingPathComponent(path)
            return ManualPage(path: path, text: try String(contentsOf: file, encoding: .utf8))
        }
    }

    init(path: String, text: String) {
        self.path = path
        guard path.hasSuffix(".md") else {
            let examples = #/\.Bd -literal.*\n((?s).*?)\n\.Ed|\.Dl (.*)/#
            blocks = text.matches(of: examples).map {
                String($0.1 ?? $0.2 ?? "").replacing("\\e", with: "\\")
            }
            return
        }
        for paragraph in text.components(separatedBy: "\n\n") {
            let lines = paragraph.split(separator: "\n")
            let depth = lines.map { $0.prefix { $0 == " " }.count }.min() ?? 0
            if depth >= 4 || lines.first?.hasPrefix("```") == true {
                let code = lines.filter { !$0.hasPrefix("```") }
                blocks.append(code.map { $0.dropFirst(depth) }.joined(separator: "\n"))
            } else {
                let parts = lines.joined(separator: " ").components(separatedBy: "`")
                quotes += parts.indices.filter { !$0.isMultiple(of: 2) }.map { parts[$0] }
            }
        }
    }

    /// The blocks that are pipam's settings. Units of systemd have sections in capitals, and
    /// guest-notes.md shows guests' notes.
    var settings: [String] {
        guard !path.hasSuffix("guides/guest-notes.md") else { return [] }
        return blocks.filter { $0.starts(with: #/(#.*\n)*(\[[a-z]|[a-z_.]+ = )/#) }
    }

    /// The arguments of each `pipamctl` in lines for a shell. Output that names one is left out.
    static func commands(in text: String) -> [[String]] {
        guard text.contains("pipamctl") else { return [] }
        let start = #/(?:^\s*(?:\w*[$#] )?|(?:\||&&|\$\() *|(?:sudo|ssh \S+) )pipamctl +(.*)/#
        let word = #/(?:"[^"]*"|'[^']*'|[^\s"'|;&)])+|[|;&)]/#
        return text.replacing("\\\n", with: " ").split(separator: "\n").flatMap { line in
            var commands: [[String]] = []
            var rest = String(line)
            while let match = rest.firstMatch(of: start) {
                let words = match.1.matches(of: word).map(\.output)
                    .prefix { !"|;&)#<>".contains($0.prefix(1)) }
                commands.append(words.map { String($0).filter { !"\"'".contains($0) } })
                rest = String(match.1)
            }
            return commands
        }
    }
}
