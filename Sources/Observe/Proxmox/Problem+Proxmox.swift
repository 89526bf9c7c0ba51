package import Problems

extension Problem {
    /// A larger difference between clocks is reported, since hosts compare grace times, serials,
    /// and the times for which guests have had their addresses.
    private static let tolerableSeconds = 30

    /// The problem of a clock that is wrong; `nil` if it is right.
    init?(clockOffsetSeconds: Int?) {
        guard let offset = clockOffsetSeconds, abs(offset) > Self.tolerableSeconds else {
            return nil
        }
        // Rounded to minutes, so that the same difference gives the same problem.
        let minutes = max(1, (abs(offset) + 30) / 60)
        self.init(
            .clockOff, .api,
            "the clock of this host is about \(minutes) min "
                + "\(offset > 0 ? "behind" : "ahead of") that of the Proxmox host")
    }

    /// Creates the problem for one failed API request; the others go on.
    init(_ subject: Subject, _ error: ProxmoxError) {
        let code: ProblemCode =
            switch error {
            case .nodeUnreachable: .proxmoxHostOffline
            case .forbidden: .tokenLacksPrivilege
            default: .apiCallFailed
            }
        self.init(code, subject, "\(error)", remedy: error.remedy)
    }

    /// Creates the problem for a poll of the Proxmox API that failed as a whole.
    package init(failure error: ProxmoxError) {
        self.init(.apiFailing, .agent, "\(error)", remedy: error.remedy)
    }
}
