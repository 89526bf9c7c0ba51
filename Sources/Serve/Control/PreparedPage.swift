/// The files that `pipam web prepare` leaves for the agent and for `pipamctl setup`.
package enum PreparedPage {
    /// Where the package's units prepare the page.
    package static let usualFolder = "/var/lib/pipam-web"
    /// Has this host's name in Proxmox's custom certificate, while the page shows that one.
    package static let certifiedName = "certified-name"
}
