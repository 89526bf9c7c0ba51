import ArgumentParser
import Inventory
import Problems
import TerminalText

/// Suggests the right command for a misspelt or guessed one.
struct CommandSuggestion {
    /// How many letters may be wrong, missing or too many.
    private static let tolerance = 2

    /// Maps commands that users often guess to the real ones. Each "_" is replaced by the next
    /// argument that the user typed; remaining arguments are appended.
    private static let guesses: [String: [String]] = [
        "import": ["address import", "zone import"], "list": ["guest list", "address list"],
        "rename": ["guest set _ --name _"], "guest rename": ["guest set _ --name _"],
        "alias": ["guest set _ --alias _"], "guest alias": ["guest set _ --alias _"],
        "address rename": ["address set _ --name _"], "address move": ["address set _ --address _"],
        "address show": ["search"], "record show": ["search"], "find": ["search"],
        "show": ["search"],
        "who": ["search"], "reserve": reserving, "address reserve": reserving,
        "dhcp": ["network set NETWORK --dhcp"], "tags on": ["setup --address-tags"],
        "tags off": ["setup --no-address-tags"], "guest exclude": ["guest hide"],
        "guest disable": ["guest hide"], "address next": ["address claim"],
        "address free": ["address claim"],
        "device": ["address"], "entry": ["address"], "ip": ["address"], "vm": ["guest"],
        "dns": ["record"], "vlan": ["topology"], "vlans": ["topology"], "bridge": ["topology"],
        "device list": ["address list --kind device"], "device scan": ["network scan"],
        "tags": ["setup --address-tags"], "log": ["history"], "health": ["status"],
        "lookup": ["search"], "whois": ["search"], "resolve": ["search"], "why": ["guest show"],
        "explain": ["guest show"], "host": ["address"], "notify on": ["setup --notify"],
        "notify enable": ["setup --notify"], "notify off": ["setup --no-notify"],
        "notify disable": ["setup --no-notify"],
    ]
    /// The commands that belong to the program `pipam`.
    private static let agentCommands = [
        "reset", "enroll", "reconcile", "clean", "check-config", "output", "run", "cluster reset",
        "cluster enroll",
    ]
    /// The commands to suggest for "reserve".
    private static let reserving = ["address add", "network set NETWORK --reserved"]
    /// Maps a command with a commonly guessed option to what to suggest instead.
    private static let guessedOptions = [
        "setup --tags": "'--address-tags'", "setup --mail": "'--notify'",
        "address export --csv": "'pipamctl address list --csv'",
    ]
    /// Other words for the last word of a command.
    private static let synonyms = [
        "delete": "remove", "del": "remove", "rm": "remove", "ls": "list", "create": "add",
        "new": "add", "edit": "set", "change": "set", "update": "set", "get": "show",
        "info": "show",
    ]

    /// The error message for an unknown subcommand, with suggestions; `nil` if the arguments name a
    /// valid command or ask for help.
    static func complaint(
        about arguments: [String], to root: any ParsableCommand.Type
    ) -> String? {
        var command = root
        var path = [root._commandName]
        for word in arguments {
            let commands = command.configuration.subcommands
            guard !commands.isEmpty, !word.hasPrefix("-"), word != "help" else { return nil }
            guard let next = commands.first(where: { $0._commandName == word }) else {
                let place = path.joined(separator: " ")
                let isOfAgent = agentCommands.contains(
                    (path.dropFirst() + [word]).joined(separator: " "))
                let meant =
                    isOfAgent
                    ? "'pipam \(word)'"
                    : meant(by: arguments, at: path.count - 1, among: commands)
                        .map { "'\(path[0]) \($0)'" }.joined(separator: " or ")
                let names = commands.map { $0._commandName }.joined(separator: ", ")
                let remedy =
                    meant.isEmpty
                    ? "\n"
                        + Prose.paragraph("The commands are: \(names).", indentation: 2, width: 80)
                    : " Did you mean \(meant)?\n"
                return "Error: There is no command '\(place) \(word)'.\(remedy)"
                    + "  See '\(place) --help' for more information."
            }
            command = next
            path.append(word)
        }
        return nil
    }

    /// The commands to suggest when the argument at index `place` matches none of `commands`.
    private static func meant(
        by arguments: [String], at place: Int, among commands: [any ParsableCommand.Type]
    ) -> [String] {
        let word = arguments[place].lowercased()
        if let adding = addingEntry(arguments) { return [adding] }
        for count in [place + 2, place + 1] where count <= arguments.count {
            let typed = arguments[..<count].joined(separator: " ").replacing(
                "devices", with: "device")
            if let found = guesses[typed] {
                return found.map { filled($0, with: arguments[count...]) }
            }
        }
        let names = commands.map { $0._commandName }
        let below = commands.filter {
            $0.configuration.subcommands.contains { $0._commandName == word }
        }
        let found =
            if let other = synonyms[word], names.contains(other) { [other] } else if !below.isEmpty
            { below.map { "\($0._commandName) \(word)" } } else if names.count == 1 { names } else {
                [nearest(to: word, of: names)].compactMap(\.self)
            }
        return found.map { (arguments[..<place] + [$0]).joined(separator: " ") }
    }

    /// The command for `host add printer 10.0.5.30`, with name and address in either order.
    private static func addingEntry(_ arguments: [String]) -> String? {
        guard arguments.count >= 4, guesses[arguments[0]] == ["address"], arguments[1] == "add",
            let address = arguments[2...3].first(where: { IPAddress($0) != nil }),
            let name = arguments[2...3].first(where: { IPAddress($0) == nil && !$0.hasPrefix("-") })
        else { return nil }
        return filled("address add _ --name _", with: [address, name] + arguments[4...])
    }

    /// Replaces each "_" in `command` with the next typed argument, and appends the rest.
    private static func filled(_ command: String, with typed: ArraySlice<String>) -> String {
        var rest = typed.map(\.shellWord)[...]
        let words = command.split(separator: " ").map {
            $0 == "_" ? rest.popFirst() ?? "..." : String($0)
        }
        return (words + rest).joined(separator: " ")
    }

    /// The error message for an option that is often guessed; `nil` if there is none.
    static func guessedOption(in arguments: [String]) -> String? {
        let command = arguments.prefix { !$0.hasPrefix("-") }.joined(separator: " ")
        return arguments.lazy.compactMap { option in
            guessedOptions["\(command) \(option)"].map {
                "Unknown option '\(option)'. Did you mean \($0)?"
            }
        }.first
    }

    /// The option to suggest for an unexpected argument, if it would be valid as a name or a zone.
    ///
    /// - Parameter mistake: ArgumentParser's message.
    static func option(
        in arguments: [String], _ mistake: String, of root: any ParsableCommand.Type
    ) -> String? {
        let parts = mistake.split(separator: "'", omittingEmptySubsequences: false)
        guard parts.count == 3, parts[0] == "Unexpected argument ",
            let place = arguments.firstIndex(of: String(parts[1]))
        else { return nil }
        if IPAddress(parts[1]) != nil, arguments[..<place].dropLast() == ["address", "add"] {
            return "'pipamctl address add \(parts[1]) --name \(arguments[place - 1].shellWord)'"
        }
        let options = ["--name", "--zone"].filter { option in
            var corrected = arguments
            corrected.insert(option, at: place)
            return (try? root.parseAsRoot(corrected)) != nil
        }
        guard !options.isEmpty else { return nil }
        return options.map { "'\($0) \(arguments[place])'" }.joined(separator: " or ")
    }

    /// The name that begins with the word, else the one with the fewest wrong letters.
    private static func nearest(to word: String, of names: [String]) -> String? {
        let word = word.lowercased()
        if word.count > 1, let whole = names.first(where: { $0.hasPrefix(word) }) { return whole }
        let distances = names.map { (name: $0, distance: distance(from: word, to: $0)) }
        let best = distances.min { $0.distance < $1.distance }
        guard let best, best.distance <= tolerance, best.distance < word.count - 1 else {
            return nil
        }
        return best.name
    }

    /// The number of letters to insert, remove or replace (Levenshtein distance).
    private static func distance(from word: String, to name: String) -> Int {
        var row = Array(0...name.count)
        for (line, letter) in word.enumerated() {
            var diagonal = row[0]
            row[0] = line + 1
            for (column, other) in name.enumerated() {
                let replaced = diagonal + (letter == other ? 0 : 1)
                diagonal = row[column + 1]
                row[column + 1] = min(replaced, row[column] + 1, diagonal + 1)
            }
        }
        return row[name.count]
    }
}
