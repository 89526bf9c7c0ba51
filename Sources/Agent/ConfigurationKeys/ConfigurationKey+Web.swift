extension ConfigurationKey {
    static let web = [
        ConfigurationKey(
            "web.enabled", .boolean, default: "false", "Serve the page and its API on this host."),
        ConfigurationKey(
            "web.listen", .text, default: "(all addresses, port 8053)",
            "The HTTPS address, such as \"192.0.2.1:8053\"."),
        ConfigurationKey(
            "web.names", .texts, default: "[]",
            "More names and addresses for its certificate. Links use the first."),
        ConfigurationKey(
            "web.proxmox_certificate", .boolean, default: "false",
            "Use Proxmox's certificate, and follow its renewals."),
        ConfigurationKey(
            "web.proxmox_access_list", .boolean, default: "(true, unless set up before 0.5.0)",
            "Bar the addresses that /etc/default/pveproxy bars."),
        ConfigurationKey(
            "web.certificate_file", .text, default: "(issued by the cluster's CA)",
            "Your own certificate (PEM); reloaded when it changes."),
        ConfigurationKey("web.key_file", .text, default: "(none)", "Its private key (PEM)."),
        ConfigurationKey(
            "web.socket", .text, default: "\"/run/pipam-web/agent.sock\"",
            "The socket between pipam-web and the agent."),
    ]
}
