extension ConfigurationKey {
    static let web = [
        ConfigurationKey(
            "web.enabled", .boolean, default: "false",
            "Serve the page on this host, and the API for Proxmox's tokens."),
        ConfigurationKey(
            "web.listen", .text, default: "(all addresses, port 8053)",
            "Where to listen with TLS: \"192.0.2.1:8053\"."),
        ConfigurationKey(
            "web.names", .texts, default: "[]",
            "Further names and addresses for its certificate. Links have the first one."),
        ConfigurationKey(
            "web.proxmox_certificate", .boolean, default: "false",
            "Show the certificate that Proxmox shows, and follow its changes."),
        ConfigurationKey(
            "web.certificate_file", .text, default: "(one of the cluster's authority)",
            "PEM file of a certificate of your own; a renewed one is used within seconds."),
        ConfigurationKey("web.key_file", .text, default: "(none)", "PEM file of its key."),
        ConfigurationKey(
            "web.socket", .text, default: "\"/run/pipam-web/agent.sock\"",
            "Where the agent takes the requests that pipam-web passes on."),
    ]
}
