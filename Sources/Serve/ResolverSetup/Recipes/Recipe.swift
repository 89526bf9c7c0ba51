import Control
import Inventory
import TerminalText

/// What to paste into one kind of resolver, and the notes that follow it as comments.
///
/// The lines change only how pipam's zones resolve. If one has to reach further, a note says what
/// it costs, and what happens without it.
struct Recipe {
    /// The most characters of a comment's line after its sign, and the least on a narrow terminal.
    private static let width = 88
    private static let leastWidth = 20

    /// The configuration lines, with comments that say where to paste them.
    let lines: [String]
    /// How to undo the lines, as the end of a sentence; `nil` if they change nothing.
    let removal: String?
    /// Advice on the DNS search list and its side effects; `nil` for the general advice on DHCP.
    var shortNames: String?
    /// Paragraphs, which are wrapped. A line that begins with a blank stays whole, to be copied.
    var notes: [String] = []
    /// The names reach clients through a resolver that pipam can check.
    var isCheckable = true
    /// A shell command that gets all of the text, notes included, as a here-document.
    var interpreter: String?

    /// The whole text. On a terminal the lines to paste come last, so that they stay in sight.
    func text(for kind: ResolverKind, _ plan: ForwardingPlan) -> String {
        let sign = kind == .bind ? "//" : "#"
        let isTerminal = TableLayout.current.isTerminal
        let room = TableLayout.current.width.map { max($0 - sign.count - 1, Self.leastWidth) }
        let comments = { (paragraph: String) in
            paragraph.split(separator: "\n").flatMap { line in
                line.hasPrefix(" ")
                    ? [String(line)]
                    : Prose.lines(
                        of: line.split(separator: " "), width: min(room ?? .max, Self.width))
            }.map { "\(sign) \($0.printable)" }
        }
        let title = kind == .noResolver ? [] : ["\(sign) \(kind.title): \(plan.summary.printable)."]
        let notesComeFirst = isTerminal && kind != .noResolver
        let lines =
            notesComeFirst ? lines.map { $0.replacing("see below.", with: "see above.") } : lines
        let main =
            plan.foreignNames.map { comments($0.warning) }
            + [
                room.map {
                    Self.fitted(title, sign: sign, width: $0)
                        + Self.fitted(lines, sign: sign, width: $0)
                } ?? title + lines
            ]
        let rest = paragraphs(for: kind, plan, areFirst: notesComeFirst).map(comments)
        let all = (notesComeFirst ? rest + main : main + rest).joined(separator: [""])
            .map { $0 + "\n" }.joined()
        return interpreter.map { "\($0) <<'END'\n\(all)END\n" } ?? all
    }

    /// The notes, with those that every recipe has.
    ///
    /// - Parameter areFirst: whether they stand above the lines to paste.
    private func paragraphs(for kind: ResolverKind, _ plan: ForwardingPlan, areFirst: Bool)
        -> [String]
    {
        let short = "Short names (ssh web1) are optional. " + (shortNames ?? plan.shortNamesByDHCP)
        let check =
            isCheckable
            ? (areFirst ? "Once you have added the lines below, test them" : "Then test it")
                + " on a Proxmox host:\n  pipamctl resolver check --server RESOLVER-ADDRESS"
            : "pipam cannot test this for you. To hide its reminder:\n  pipamctl resolver dismiss"
        let undoing = removal.map { ["To take it out, \($0)"] } ?? []
        let closing = kind == .noResolver ? [] : plan.omissions(for: kind) + [check]
        return notes + undoing + [short] + closing
    }

    /// Wraps the comments among lines to paste, each part with its sign. Other lines stay whole.
    private static func fitted(_ lines: [String], sign: String, width: Int) -> [String] {
        var rest = lines.flatMap { $0.split(separator: "\n", omittingEmptySubsequences: false) }[
            ...]
        var made: [String] = []
        while let line = rest.first {
            let margin = line.prefix { $0 == " " }
            let start = "\(margin)\(sign) "
            let comment = rest.prefix { $0.hasPrefix(start) }
            rest = rest.dropFirst(max(comment.count, 1))
            made +=
                comment.isEmpty
                ? [String(line)]
                : Prose.fitted(
                    comment.map { $0.dropFirst(start.count) }, width: width - margin.count
                )
                .map { start + $0 }
        }
        return made
    }
}

extension ForeignNameList {
    /// What forwarding the zone costs, and how to do without.
    fileprivate var warning: String {
        "WARNING: \(loss). If your resolver gets the zone from that server, leave it so: pipam "
            + "writes the guests' names there."
    }

    /// What forwarding the zone costs.
    var loss: String {
        let more = (count ?? 0) > examples.count ? " and others" : ""
        let names = count.map {
            "has \(Wording.count($0, "name")) in it that pipam did not write: "
                + examples.map(\.undotted).joined(separator: ", ") + more
        }
        return "this forwards \(zone.undotted) to pipam, but the provider \(provider) "
            + (names ?? "may have other people's names in it")
            + ". They would no longer get that server's answers"
    }
}

extension ForwardingPlan {
    /// The zones and hosts for a recipe's title: "lab.example, 1 reverse zone from pve1, pve2".
    fileprivate var summary: String {
        let reverse = zones.count - forwardZones.count
        let names =
            forwardZones.map(\.name) + (reverse > 0 ? [Wording.count(reverse, "reverse zone")] : [])
        return names.joined(separator: ", ") + " from "
            + servers.map(\.node).joined(separator: ", ")
    }

    /// What a recipe leaves out, and when it is out of date.
    fileprivate func omissions(for kind: ResolverKind) -> [String] {
        var notes: [String] = []
        if !sharedZones.isEmpty, kind != .wireGuard {
            let leases = kind.isDnsmasq ? ", or if this resolver is its DHCP server" : ""
            notes.append(
                "Other reverse names stay where they are now, usually the router. The command "
                    + "below sends a network's reverse lookups to pipam instead. Use it if the "
                    + "network has only guests\(leases):\n"
                    + "  pipamctl resolver \(kind.rawValue) --guests-only NETWORK")
        }
        let silent = servers.filter { !$0.isAnswering }.map(\.node)
        if !silent.isEmpty {
            notes.append(
                "\(silent.joined(separator: ", ")) did not answer, so its address may be wrong.")
        }
        if furtherServers > 0 {
            notes.append("Left out: \(Wording.count(furtherServers, "further host")).")
        }
        if !oddZones.isEmpty {
            notes.append(
                "Left out, since it cannot forward them: \(oddZones.joined(separator: ", ")).")
        }
        let options = zones.contains(where: \.isReverse) ? ", with the same --guests-only" : ""
        return notes + ["Print this again when you add a domain or a host\(options)."]
    }

    /// The zones for configurations in which a slash ends a name.
    var zonesWithoutSlash: [Zone] { zones.filter { !$0.name.contains("/") } }

    /// The agents' addresses at port 53.
    var usualAddresses: [String] {
        endpoints.filter { $0.port == NameServerEndpoint.usualPort }.map(\.address)
    }

    /// The recipe for a program that asks port 53 only, or why there is none.
    func atUsualPort(_ program: String, _ recipe: (_ addresses: [String]) -> Recipe) -> Recipe {
        guard usualAddresses.isEmpty else { return recipe(usualAddresses) }
        return Recipe(
            lines: [
                "# \(program) asks port 53 only, and pipam answers at "
                    + endpoints.map(\.description).joined(separator: ", ") + ".",
                "# Give pipam an address whose port 53 is free: pipamctl setup --listen ADDRESS",
                "# Or point \(program) at a resolver that forwards to pipam: pipamctl resolver",
            ], removal: nil)
    }

    /// Returns `lines` preceded by the comment `remark`; empty if there are no lines.
    static func remarked(_ remark: String, _ lines: [String]) -> [String] {
        lines.isEmpty ? [] : [remark] + lines
    }
}
