import SettingsSchema

extension ConfigurationKey {
    static let web = SettingList(
        defaults: Configuration.Web(),
        [
            Setting(
                "web.enabled", .boolean, default: "false",
                "Serve the page and its API. The shared file may set it for all hosts; a host's "
                    + "own false wins."),
            Setting(
                "web.listen", .text, default: "(pveproxy's LISTEN_IP or all addresses, port 8053)",
                "The HTTPS address, such as \"192.0.2.1:8053\"."),
            Setting(
                "web.names", .texts, default: "[]",
                "More names and addresses for its certificate. Links use the first."),
            Setting(
                "web.proxmox_certificate", \.showsProxmoxCertificate, .boolean,
                "Use Proxmox's certificate, and follow its renewals."),
            Setting(
                "web.proxmox_access_list", \.followsAccessList, .boolean,
                default: "true",
                "Bar the addresses that /etc/default/pveproxy bars."),
            Setting(
                "web.proxmox_url", .text, default: "(proxmox.url, or this host's port 8006)",
                "Where the page's links to Proxmox lead, such as \"https://pve.home.example\"."),
            Setting(
                "web.certificate_file", .text, default: "(issued by the cluster's CA)",
                "Your own certificate (PEM); reloaded when it changes."),
            Setting("web.key_file", .text, default: "(none)", "Its private key (PEM)."),
            Setting(
                "web.socket", .text, default: "\"/run/pipam-web/agent.sock\"",
                "The socket between pipam-web and the agent."),
        ])
}
