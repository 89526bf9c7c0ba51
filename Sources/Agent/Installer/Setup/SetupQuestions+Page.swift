import Control
import Inventory
import TerminalText

/// The questions about the web page.
extension SetupQuestions {
    /// Turns the page on or off as it is wanted, on all hosts if they know the setting. It is asked
    /// while no file says so.
    func switchPage(in settings: inout SetupSettings, on host: SetupHost) throws {
        let isFirst = settings.domains.isEmpty
        // Without an agent, the versions of the other hosts are unknown.
        let isKnown = commonLevel.map { $0 >= Level.v090 } ?? (isFirst || host.otherNodes.isEmpty)
        let canShare = host.isProxmox && isKnown
        guard let isWanted = try given.servesPage ?? servesPage(settings, isShared: canShare)
        else { return }
        // A no to the question must not end a page that another host has turned on for itself.
        if canShare, isWanted || isFirst || given.servesPage != nil {
            return try settings.sharePage(isWanted, isAlone: isFirst || host.otherNodes.isEmpty)
        }
        try settings.servePage(isWanted)
        guard host.isProxmox, !canShare else { return }
        try StandardStreams.emit(
            prose: """

                The page is turned \(isWanted ? "on" : "off") for this host only, since another \
                host may run a version before 0.9.0. Run this again once all are upgraded.

                """)
    }

    /// The answer to whether the page is served; `nil` if that is not asked.
    private func servesPage(_ settings: SetupSettings, isShared: Bool) throws -> Bool? {
        guard settings.servesPage == nil, settings.canChangeOwn, asksAll else { return nil }
        try StandardStreams.emit(
            prose: """

                A page at port 8053\(isShared ? " of every host" : "") shows guests, networks and \
                addresses after a login.
                Terraform and Ansible can get addresses there.

                """)
        return try ask("Serve it", settings.domains.isEmpty ? "yes" : "no", Self.isYes)
    }

    /// Whether the page shows Proxmox's certificate; `nil` to leave it as it is.
    func showsProxmoxCertificate(_ settings: SetupSettings, _ host: SetupHost) throws -> Bool? {
        guard given.showsProxmoxCertificate == nil, asksAll, host.isProxmox,
            settings.servesPage == true, !settings.hasPageCertificate
        else { return given.showsProxmoxCertificate }
        try StandardStreams.emit(
            prose: """

                The page can show the certificate that Proxmox shows, which your browser \
                knows already.
                If you use Terraform or Ansible with pipam, they must then trust that \
                certificate too.

                """)
        let present = settings.showsProxmoxCertificate ? "yes" : "no"
        return try ask("Show Proxmox's certificate", present, Self.isYes)
    }
}
