import SettingsSchema

extension ConfigurationKey {
    static let control = [
        ConfigurationKey(
            "control.socket", .text, default: "\"/run/pipam/control.sock\"",
            "The socket for pipamctl."),
        ConfigurationKey(
            "control.group", .text, default: "(pipam, if it exists)",
            "The group that may use the socket, besides root and the agent."),
        ConfigurationKey("metrics.enabled", .boolean, default: "true", "Serve Prometheus metrics."),
        ConfigurationKey(
            "metrics.listen", .text, default: "\"127.0.0.1:9553\"",
            "Their address: plain HTTP, without a password."),
    ]

    static let cluster = SettingList(
        defaults: Configuration.Cluster(),
        [
            Setting(
                "cluster.directory", .optionalText,
                default: "(/etc/pve/priv/pipam on a Proxmox host, else none)",
                "A directory that all hosts share, for pipam enroll."),
            Setting(
                "cluster.settings_file", .optionalText,
                default: "(/etc/pve/pipam/cluster.toml, if it exists)",
                "The settings that all hosts share."),
            Setting(
                "cluster.listen", .texts, default: "(management address, port 8553)",
                "Addresses for connections between agents."),
            Setting(
                "cluster.advertise", .texts, default: "(the addresses of listen)",
                "Where other agents reach this one (host:port), if that differs."),
            Setting(
                "cluster.role", \.role, .choice,
                "A witness only votes and keeps the log; it needs no [proxmox]."),
            Setting(
                "cluster.node", .text, default: "(host name)", "This host's node name in Proxmox."),
            Setting(
                "cluster.heartbeat_interval", \.heartbeatInterval, .milliseconds(10...5_000),
                "Time between the leader's heartbeats."),
            Setting(
                "cluster.election_timeout", \.electionTimeout, .milliseconds(100...60_000),
                "An election starts after one to two times this long without a heartbeat."),
            Setting(
                "cluster.voters", \.voters, .integer(1...7), default: "(3, 5 from five hosts up)",
                "How many members vote: an odd number, the same on every host."),
        ])

    /// The `[raft]` keys of the earlier Go program, which are accepted but ignored.
    static let later = [
        ConfigurationKey(
            "raft.node_id", .integer(0...Int(Int32.max)), default: "0", "Ignored.", .waiting),
        ConfigurationKey("raft.listen_addr", .text, default: "(none)", "Ignored.", .waiting),
        ConfigurationKey("raft.data_dir", .text, default: "(none)", "Ignored.", .waiting),
        ConfigurationKey(
            "raft.tick_interval", .milliseconds(1...60_000), default: "100", "Ignored.", .waiting),
        ConfigurationKey("raft.peers.<id>", .text, default: "(none)", "Ignored.", .waiting),
    ]
}
