package import Inventory

extension Configuration {
    /// The settings of this host's web interface.
    package struct Web: Equatable, Sendable {
        /// The listen address; `nil` for that of Proxmox's own page.
        package var address: IPAddress?
        package var port: UInt16 = 8053
        /// Further names and addresses of this host.
        package var names: [String] = []
        /// The operator's own PEM certificate, an absolute path; set together with `keyFile`.
        package var certificateFile: String?
        package var keyFile: String?
        /// Whether the web interface presents the same TLS certificate as Proxmox's.
        package var showsProxmoxCertificate = false
        /// Whether pveproxy's access list applies to the web interface too; `nil` if not set.
        package var followsAccessList: Bool?
        /// Where browsers open Proxmox's own page, without a path; `nil` if not set.
        package var proxmoxURL: String?
        /// The agent's socket for `pipam web serve`.
        package var socket = "/run/pipam-web/agent.sock"

        package init() {}

        /// The address that the page listens at; `nil` for all.
        package var listenAddress: IPAddress? {
            address ?? (try? PVEProxySettings.listenIP()).flatMap { IPAddress($0) }
        }
    }
}
