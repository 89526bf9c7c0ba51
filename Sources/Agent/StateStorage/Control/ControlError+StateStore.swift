package import Control

extension ControlError {
    /// The API error for commands that the state store did not confirm. It distinguishes those that
    /// were not applied from those that may have been.
    package init(_ error: StateStoreError) {
        switch error {
        case .unknown:
            self = .unknownOutcome(
                "\(error)", remedy: "try again; nothing is done twice")
        case .interrupted:
            self = .unknownOutcome("\(error)", remedy: "then try again; nothing is done twice")
        case .removed, .oldCopy:
            self = .unavailable(
                "\(error)",
                remedy: "run this on a host that is still in the pipam cluster; pipamctl status "
                    + "says how this one can join again")
        case .paused:
            self = .unavailable(
                "\(error)",
                remedy: "upgrade the other hosts" + commandHint("; pipamctl status names them"))
        case .expired:
            self = .unavailable(
                "\(error)",
                remedy: "start the hosts that are down"
                    + commandHint("; pipamctl cluster members --stale lists the voters"))
        case .refused, .left, .unreachable:
            self = .unavailable(
                "\(error)",
                remedy: "pipamctl cluster status shows whether this host is a member and has a "
                    + "leader")
        // These errors name a remedy themselves, or have none.
        case .busy, .tooLarge, .stopped, .notWritable:
            self = .unavailable("\(error)", remedy: "")
        case .unreadable:
            self = .invalid("\(error)", remedy: "")
        }
    }
}
