package import AgentStatus
package import ClusterMembership
package import ClusterState
import ConfigurationFiles
package import Inventory
package import Problems

/// Explains why a guest has no name or address, given what this host is allowed to listen to.
package struct GuestDiagnosis: Sendable {
    let files: SettingsProposer?
    let parts: PartStatus

    package init(files: SettingsProposer?, parts: PartStatus) {
        self.files = files
        self.parts = parts
    }

    /// Whether this host listens on VMs' ports; `.declined` if it has no observer.
    package var listening: ListeningChoice {
        guard parts.current.host != nil else { return .declined }
        return files?.loaded.configuration.listensToGuests.map { $0 ? .chosen : .declined }
            ?? .undecided
    }

    /// Whether hosts may probe VMs for their address; `nil` if the setting is not set.
    var asksGuests: Bool? { files?.loaded.configuration.asksGuests }

    /// What is wrong with a guest's name or address; `nil` if nothing is, or somebody chose it.
    package func problem(of guest: Guest, in state: ReplicatedState) -> Problem? {
        var validator = HeardAddressValidator(state)
        if let heard = HearingProblems(state: state, asks: asksGuests).notice(
            about: guest, &validator)
        {
            return heard
        }
        if let ending = EndingProblems(state: state).notice(about: guest) { return ending }
        let nameless = state.missingName(of: guest.id)
        guard nameless?.reassigned == nil else { return nil }
        guard
            let network = nameless?.network
                ?? MissingIPv4(of: guest.id, in: state)?.network
        else {
            return NamelessGuest(guest, in: state, listening: listening)?.notice
                ?? Problem(named: guest, in: state, &validator)
        }
        let name = network.proposedName(besides: state.networks.names)
        let advice = NamingAdvice(for: network, as: name, in: state, file: files.networkFile)
        return Problem(
            .networkUnmapped, .guest(guest.id.vmid),
            "\(guest.label) is in \(network.pool), which has no domain",
            message: "its network \(network.pool) has no domain", remedies: advice.remedies)
    }
}
