/// The page's modules as one script. A request for each would take longer than all the rest of the
/// first view, and browsers cache nothing from a certificate that the user has merely accepted.
///
/// Each module becomes a function that returns its exports. Modules use only named imports and
/// exported declarations, and form no cycle; `page_modules.py` checks that.
struct JoinedScript {
    private(set) var text = "const $modules = {};\n"
    /// The sources that are not in `text` yet, keyed by their path.
    private var pending: [String: String]

    /// Joins the module at `path` with all that it imports.
    init(_ path: String, sources: [String: String]) {
        pending = sources
        append(path)
    }

    private mutating func append(_ path: String) {
        guard let source = pending.removeValue(forKey: path) else { return }
        var body = ""
        var exports: [Substring] = []
        var isInImport = false
        for var line in source.split(separator: "\n", omittingEmptySubsequences: false) {
            if line.hasPrefix("import {") {
                line = "const\(line.trimmingPrefix("import"))"
                isInImport = true
            } else if line.hasPrefix("export ") {
                line.trimPrefix("export ")
                let words = line.trimmingPrefix("async ").split { " (".contains($0) }
                exports += words.dropFirst().prefix(1)
            }
            if isInImport, let from = line.firstRange(of: " from '") {
                let other = Self.resolve(line[from.upperBound...].prefix { $0 != "'" }, from: path)
                append(other)
                line = "\(line[..<from.lowerBound]) = $modules['\(other)'];"
                isInImport = false
            }
            body += "\(line)\n"
        }
        let names = exports.joined(separator: ", ")
        text += "$modules['\(path)'] = (() => {\n\(body)return { \(names) };\n})();\n"
    }

    private static func resolve(_ relative: Substring, from path: String) -> String {
        var parts = path.split(separator: "/").dropLast()
        for part in relative.split(separator: "/") where part != "." {
            if part == ".." { _ = parts.popLast() } else { parts.append(part) }
        }
        return "/" + parts.joined(separator: "/")
    }
}
