import AgentStatus
import Control
import Planning
import Problems
import TerminalText

/// Reports the steps that a provider silently skipped because their entries changed after reading.
extension PublishingReport.ZoneReport {
    /// How many skipped entries a problem names.
    private static let maximumNamed = 20

    /// The names of the record sets or IPAM objects whose planned changes the provider neither
    /// applied nor refused.
    var skipped: [String] {
        if let objects {
            let refused = Set(objects.conflicts.map(\.object))
            return objects.steps
                .filter { !objects.done.contains($0) && !refused.contains($0.object) }
                .map { "\($0.object)" }
        }
        return (plan?.groups ?? []).flatMap(\.steps).map(\.key)
            .filter { !done.contains($0) && refused[$0] == nil }.map { "\($0)" }
    }

    /// Names the entries that a command has skipped; `nil` if there are none.
    ///
    /// - Parameter verb: what the command does to an entry, such as "removed".
    func skippedProblem(at provider: String, verb: String, command: Phrase) -> ReportedProblem? {
        let left = skipped
        guard !left.isEmpty else { return nil }
        let names =
            left.prefix(Self.maximumNamed).joined(separator: ", ")
            + (left.count > Self.maximumNamed ? ", and more" : "")
        return ReportedProblem(
            Problem(
                .providerFailing, .provider(provider, zone: zone),
                "\(Wording.count(left.count, "entry", "entries")) not \(verb): \(names)",
                remedies: ["run \(command) again"]))
    }
}
