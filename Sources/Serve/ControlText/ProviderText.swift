package import Control
import TerminalText

extension ProviderListAnswer: TabularAnswer {
    package static let headings = ["PROVIDER", "ADDRESS", "STATE", "CONFLICTS", "UNUSABLE FROM"]

    /// The table of the providers, and below it what keeps members from each.
    package var text: String {
        guard !providers.isEmpty else {
            return "There are no providers. To connect one, see pipamctl provider add --help.\n"
        }
        var table = TextTable(Self.headings, whole: ["PROVIDER", "ADDRESS"])
        for provider in providers {
            let hindered = provider.members.filter { $0.outcome != .usable }.map { member in
                member.node + (member.outcome == .unknown ? "?" : "")
            }
            table.append(
                provider.name, provider.address ?? Wording.nothing,
                provider.status?.state.text(hasError: provider.hasError) ?? "unknown",
                provider.status.map { "\($0.conflicts)" } ?? Wording.nothing, Wording.list(hindered)
            )
        }
        return table.text + providers.map { section($0.name, $0.troubles) }.joined()
    }

    /// Whether a member cannot use a provider, or a provider waits for a person.
    package var needsAttention: Bool {
        providers.contains { provider in
            provider.members.contains { $0.outcome != .usable }
                || provider.status.map {
                    ![.inStep, .behind].contains($0.state) || $0.conflicts > 0
                }
                    ?? true
        }
    }
}

extension StatusAnswer.ProviderState {
    /// A pipe gets the state's own name. A terminal gets plainer words, and is not told that all
    /// is well if an error about the provider follows.
    func text(hasError: Bool) -> String {
        guard self == .inStep, TableLayout.current.isTerminal else { return Wording.words(self) }
        return hasError ? "has a problem, see below" : "up to date"
    }
}

extension ListedProvider {
    /// A line for each member that cannot use the provider, or of which that is unknown.
    package var memberTroubles: [String] {
        members.filter { $0.outcome != .usable }.map { member in
            let verdict = member.outcome == .unknown ? "could not be asked" : "cannot use it"
            let details = [member.problem, member.remedy].compactMap(\.self)
            return "\(member.node) \(verdict): \(details.joined(separator: "; "))"
        }
    }

    /// Whether it or a zone has a problem, or a member that answers cannot use it.
    fileprivate var hasError: Bool {
        troubles.count > members.count { $0.outcome == .unknown }
    }

    /// The troubles of members and zones, and the provider's own unless it is the leader's.
    fileprivate var troubles: [String] {
        let isTold = members.contains { $0.isLeader && $0.outcome == .failing }
        let own = [status?.problem, status?.remedy].compactMap(\.self).joined(separator: "; ")
        let zones = (status?.zones ?? []).compactMap(\.problem).filter { !own.contains($0) }
        return (isTold || own.isEmpty ? [] : [own]) + zones + memberTroubles
    }
}

extension CleanAnswer {
    /// `removed` without NetBox's cluster, which only loses pipam's mark.
    package var deleted: [EntryItem] { removed.filter { $0.type != "cluster" } }

    /// What a dry run would remove and release, for the question of `pipamctl provider remove`.
    package var forecastLines: [String] {
        let parts = deleted.contains { $0.type == "VM" } ? "; VMs go with their addresses" : ""
        let removal =
            deleted.isEmpty
            ? "Nothing of pipam's is there to delete." : "To delete: \(deleted.brief)\(parts)"
        let release = released.map {
            "To keep without pipam's mark, since people made or added to them: \($0.brief)"
        }
        return [removal] + [release].compactMap(\.self) + problems.map { "Stays: \($0.line)" }
    }
}

extension [EntryItem] {
    fileprivate var brief: String {
        "\(Wording.count(count, "entry", "entries")), "
            + Wording.first(map { "\($0.name) \($0.type)" })
    }
}
