import ArgumentParser
import Foundation
import TestServers
import Testing

@testable import pipamctl

/// The commands and options in pipamctl(8) are made from their own help. `make reference` runs this
/// test with `PIPAM_WRITE_REFERENCE` set, and it writes them.
@Suite struct ManPageTests {
    @Test func thePageIsCurrent() throws {
        let file = Programs.root.appendingPathComponent("man/pipamctl.8")
        let found = try String(contentsOf: file, encoding: .utf8).components(separatedBy: "\n")
        let start = try #require(found.firstIndex(of: ".Sh OPTIONS"))
        let end = try #require(found.firstIndex(of: ".Sh ENVIRONMENT"))
        struct Dump: Decodable { let command: Help }
        let root = try JSONDecoder().decode(Dump.self, from: Data(Pipamctl._dumpHelp().utf8))
            .command
        let wanted = Array(found[..<start]) + Self.sections(of: root) + found[end...]
        if ProcessInfo.processInfo.environment["PIPAM_WRITE_REFERENCE"] != nil {
            return try Data(wanted.joined(separator: "\n").utf8).write(to: file)
        }
        let isCurrent = wanted == found
        #expect(isCurrent, "man/pipamctl.8 is out of date; run make reference")
    }

    /// Options that most commands have are described once.
    private static func sections(of root: Help) -> [String] {
        let commands = root.described
        let options = commands.flatMap(\.shown).filter { $0.kind != "positional" }
        let counts = Dictionary(options.map { ($0, 1) }, uniquingKeysWith: +)
        let common = counts.filter { $0.value > commands.count / 2 }.keys
            .sorted { $0.usage < $1.usage }
        let lines = commands.flatMap { command in
            let own = command.shown.filter { !common.contains($0) }
            let path = (command.superCommands ?? []) + [command.commandName]
            let positional = own.filter { $0.kind == "positional" }
            let usage = positional.map { $0.isOptional ? "Op \($0.usage)" : $0.usage }
            return [".Ss \(path.dropFirst().joined(separator: " "))"]
                + [".Nm Cm \(path.dropFirst().joined(separator: " "))"]
                + (own.count > positional.count ? [".Op Ar options"] : []) + usage.map { "." + $0 }
                + [".Pp"] + text([command.abstract, command.discussion]) + list(own)
        }
        return [".Sh OPTIONS", "Nearly every command accepts these:"] + list(common)
            + [".Sh COMMANDS"] + lines
    }

    private static func list(_ arguments: [Help.Argument]) -> [String] {
        guard !arguments.isEmpty else { return [] }
        let items = arguments.flatMap { argument -> [String] in
            // --web and --no-web have one description.
            let pair = arguments.filter { $0.kind == "flag" && $0.abstract == argument.abstract }
            guard (pair.first ?? argument) == argument else { return [] }
            let usage = pair.count > 1 ? pair.map(\.usage).joined(separator: " | ") : argument.usage
            let notes = [
                argument.allValues.map { "One of \($0.joined(separator: ", "))." },
                argument.defaultValue.map { "Default: \($0)." },
                argument.isOptional || argument.kind == "positional" ? nil : "Required.",
            ]
            return [".It \(usage)"] + text([argument.abstract, argument.discussion])
                + notes.compactMap(\.self).map(escaped)
        }
        return [".Bl -tag -width Ds"] + items + [".El"]
    }

    /// Paragraphs, with each sentence on a line of its own. A command or an indented line
    /// begins an example.
    private static func text(_ parts: [String?]) -> [String] {
        let paragraphs = parts.flatMap { $0?.components(separatedBy: "\n\n") ?? [] }
        let lines = paragraphs.filter { !$0.isEmpty }.map { paragraph -> [String] in
            let lines = paragraph.split(separator: "\n").map(String.init)
            let prose = lines.prefix { !$0.contains(#/^( |(pipamctl|openssl) .*[^.,:]$)/#) }
            let example = lines.dropFirst(prose.count).map(escaped)
            return prose.joined(separator: " ").replacing(#/\. (?=[A-Z])/#, with: ".\n")
                .split(separator: "\n").map { escaped(String($0)) }
                + (example.isEmpty ? [] : [".Bd -literal -compact"] + example + [".Ed"])
        }
        return Array(lines.joined(separator: [".Pp"]))
    }

    private static func escaped(_ line: String) -> String {
        let text = line.replacing("\\", with: "\\e")
        return text.hasPrefix(".") || text.hasPrefix("'") ? "\\&" + text : text
    }
}

/// A command as ArgumentParser describes it.
private struct Help: Decodable {
    struct Argument: Decodable, Hashable {
        struct Name: Decodable, Hashable {
            let kind: String
            let name: String
        }

        let kind: String
        let names: [Name]?
        let valueName: String?
        let abstract: String?
        let discussion: String?
        let defaultValue: String?
        let allValues: [String]?
        let isOptional: Bool
        let isRepeating: Bool
        let shouldDisplay: Bool

        /// In the macros of mdoc(7).
        var usage: String {
            let flags = (names ?? []).map { "Fl \($0.kind == "long" ? "-" : "")\($0.name)" }
            let value = kind == "flag" ? "" : "Ar \(valueName ?? "value")"
            let dots = isRepeating && kind == "positional" ? "..." : ""
            return [flags.joined(separator: " , "), value, dots].filter { !$0.isEmpty }
                .joined(separator: " ")
        }
    }

    let commandName: String
    let superCommands: [String]?
    let abstract: String?
    let discussion: String?
    let arguments: [Argument]?
    let subcommands: [Help]?
    let shouldDisplay: Bool

    var shown: [Argument] { (arguments ?? []).filter(\.shouldDisplay) }

    /// The commands that do something, and the groups that explain something, in their order.
    var described: [Help] {
        (subcommands ?? []).filter { $0.shouldDisplay && $0.commandName != "help" }.flatMap {
            ($0.subcommands == nil || $0.discussion != nil ? [$0] : []) + $0.described
        }
    }
}
