import Inventory

/// The part of the state that a command sets, for those without an undo that also succeed when they
/// are repeated. If it is the same before and after, the command has changed nothing.
enum IdempotentEffect: Equatable {
    case claim(Claim?)
    case settings(inForce: ClusterSettings, waiting: ClusterSettings?)
    case publishing(isPaused: Bool)
    case member(isReplaceable: Bool)
    case provider(isRemembered: Bool)

    /// `nil` for any other command.
    init?(of body: Command.Body, in state: ReplicatedState) {
        switch body {
        case .claim(let request), .allocate(.keep(_, _, let request)):
            var claim = state.claim(of: request.key, in: request.pool)
            // Each repetition renews an unconfirmed claim.
            if claim?.expiresAtSeconds != nil { claim?.expiresAtSeconds = 0 }
            self = .claim(claim)
        case .settleClaim(let settlement):
            self = .claim(state.claim(of: settlement.key, in: settlement.pool))
        case .configure:
            self = .settings(
                inForce: state.configuredSettings, waiting: state.pendingSettings?.settings)
        case .pausePublishing: self = .publishing(isPaused: state.isPublishingPaused)
        case .allowReplacement(let name):
            let host = HostID(name, usual: state.sites.home)
            self = .member(isReplaceable: state.replaceable.contains(host))
        case .forgetProvider(let name):
            self = .provider(
                isRemembered: state.formerProviders[name] != nil
                    || state.awaitedProviders.contains(name))
        default: return nil
        }
    }
}
