import ResolverSetup

/// The latest checks of one zone at one resolver. It decides when failures are worth a notice.
struct CheckWindow: Sendable {
    /// How many checks are kept.
    private static let size = 12
    /// The number of failures among the kept checks that raises the alarm. Fewer may just be a
    /// restart of the resolver.
    private static let failureLimit = 3

    private(set) var steps: [ResolverCheck.Step] = []
    /// The latest failed check once `failureLimit` was reached; `nil` again after recovery.
    private(set) var alarm: ResolverCheck.Step?

    var hasPassed: Bool { steps.last?.state == .answers && alarm == nil }

    mutating func record(_ step: ResolverCheck.Step) {
        steps = steps.suffix(Self.size - 1) + [step]
        if step.state != .answers {
            let failures = steps.count { $0.state != .answers }
            if alarm != nil || failures >= Self.failureLimit { alarm = step }
        } else if alarm != nil, !steps.contains(where: { $0.state == .unreliable }) {
            // With two servers for the zone, a single pass would be luck.
            steps = [step]
            alarm = nil
        }
    }
}
