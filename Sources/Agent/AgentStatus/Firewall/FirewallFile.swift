/// `cluster.fw` or `host.fw` of Proxmox's firewall (pve-firewall(8)). Lines that cannot be read are
/// skipped, as Proxmox skips them.
struct FirewallFile {
    /// An enabled rule, such as `IN DNS(ACCEPT) -source +lan`, or `GROUP name`.
    struct Rule {
        /// "in", "out", "forward" or "group".
        let kind: String
        /// "ACCEPT", "DROP" or "REJECT"; of a group, its name.
        let action: String
        let macro: String?
        /// The rule's options, keyed by name without dashes.
        let options: [String: String]
    }

    private(set) var options: [String: String] = [:]
    private(set) var rules: [Rule] = []
    /// The rules of each security group, keyed by name. The names of groups, aliases and IP sets
    /// are in lower case.
    private(set) var groups: [String: [Rule]] = [:]
    private(set) var aliases: [String: String] = [:]
    /// The entries of each IP set; one that is excepted begins with "!".
    private(set) var sets: [String: [String]] = [:]

    init(_ text: String) {
        var section = (kind: "", name: "")
        for line in text.split(whereSeparator: \.isNewline) {
            let words = line.prefix { $0 != "#" }.split(whereSeparator: \.isWhitespace).map(
                String.init)
            guard let first = words.first else { continue }
            if first.hasPrefix("[") {
                let parts = words.map { $0.lowercased().filter { $0 != "[" && $0 != "]" } }
                section = (parts[0], parts.dropFirst().first ?? "")
                continue
            }
            switch section.kind {
            case "options":
                let parts = words.joined().lowercased().split(separator: ":", maxSplits: 1)
                if parts.count == 2 { options[String(parts[0])] = String(parts[1]) }
            case "rules": if let rule = Rule(words) { rules.append(rule) }
            case "group":
                if let rule = Rule(words) { groups[section.name, default: []].append(rule) }
            case "aliases": if words.count == 2 { aliases[first.lowercased()] = words[1] }
            case "ipset": sets[section.name, default: []].append(words.joined())
            default: continue
            }
        }
    }
}

extension FirewallFile.Rule {
    /// Parses the words of a rule's line; `nil` if it is malformed, or disabled by a leading "|".
    fileprivate init?(_ words: [String]) {
        guard words.count >= 2, words.count.isMultiple(of: 2), !words[0].hasPrefix("|") else {
            return nil
        }
        let parts = words[1].split { $0 == "(" || $0 == ")" }
        guard let action = parts.last else { return nil }
        var options: [String: String] = [:]
        for index in stride(from: 2, to: words.count, by: 2) {
            let name = String(words[index].drop { $0 == "-" })
            options[name == "p" ? "proto" : name] = words[index + 1]
        }
        // Proxmox allows no other name, and this one may be printed in a command.
        let interface = options["i"] ?? ""
        guard interface.allSatisfy({ $0.isLetter || $0.isNumber || "_.:-".contains($0) }) else {
            return nil
        }
        self.init(
            kind: words[0].lowercased(), action: String(action),
            macro: parts.count == 2 ? parts[0].lowercased() : nil, options: options)
    }
}
