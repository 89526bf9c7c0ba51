package import Inventory

extension Configuration {
    /// The page of this host.
    package struct Web: Equatable, Sendable {
        /// `nil` for all addresses.
        package var address: IPAddress?
        package var port: UInt16 = 8053
        /// Further names and addresses of this host.
        package var names: [String] = []
        /// PEM files of the operator's, as absolute paths: both or none.
        package var certificateFile: String?
        package var keyFile: String?
        /// The page shows the certificate that Proxmox's own page shows.
        package var showsProxmoxCertificate = false
        /// The page bars the addresses that Proxmox's own page bars; `nil` if nobody has decided.
        package var followsAccessList: Bool?
        /// The agent's socket for `pipam web serve`.
        package var socket = "/run/pipam-web/agent.sock"

        package init() {}
    }
}
