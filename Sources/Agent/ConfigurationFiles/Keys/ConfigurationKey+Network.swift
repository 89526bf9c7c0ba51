import SettingsSchema

extension ConfigurationKey {
    static let listening = SettingList(
        defaults: Configuration(),
        [
            Setting(
                "listening.enabled", \.listensToGuests, .boolean,
                default: "(off; status says what it would bring)",
                "Learn addresses from the traffic of VMs without a guest agent."),
            Setting(
                "listening.ask", \.asksGuests, .boolean, default: "(off; setup proposes it)",
                "Ask such a VM on its own port whether it still has its addresses, and any guest "
                    + "for the further addresses behind it."),
            Setting(
                "listening.devices", .boolean, default: "(off; setup proposes it)",
                "Find devices and duplicate addresses by ARP on the bridges. Off if "
                    + "listening.enabled "
                    + "is false."),
            Setting(
                "listening.all_vlans", \.hearsAllVLANs, .boolean,
                "With listening.devices, also hear the VLANs of a VLAN-aware bridge that "
                    + "the host is "
                    + "not in. It costs processor time for every frame on the uplink."),
        ])

    static let network = [
        ConfigurationKey(
            "network.<name>.prefix", .text, default: "(the name, if it is a network)",
            "The subnet, such as \"10.0.5.0/24\"."),
        ConfigurationKey(
            "network.<name>.gateway", .texts, default: "(that of its guests)",
            "The router for new guests; its address is reserved."),
        ConfigurationKey(
            "network.<name>.name_servers", .texts, default: "[]", "The resolvers for new guests."),
        ConfigurationKey(
            "network.<name>.domain", .text, default: "(that of its mapping)",
            "The search domain for new guests."),
        ConfigurationKey(
            "network.<name>.ranges", .texts, default: "(the whole network)",
            "Addresses to give out, in order: \"10.0.5.50-10.0.5.99\"."),
        ConfigurationKey(
            "network.<name>.dhcp", .texts, default: "[]",
            "DHCP pools, which pipam never gives out."),
        ConfigurationKey(
            "network.<name>.reserved", .texts, default: "[]",
            "Other addresses, ranges and networks to keep free."),
        ConfigurationKey(
            "network.<name>.probe", .boolean, default: "true",
            "Check that an address is unused before giving it out."),
        ConfigurationKey(
            "network.<name>.bridge", .texts, default: "(those of its guests)",
            "Its bridge or vnet. Proxmox users who may use that may claim addresses."),
        ConfigurationKey(
            "network.<name>.vlan", .integer(1...4_094), default: "(none)",
            "Its VLAN tag on that bridge."),
        ConfigurationKey(
            "network.<name>.sdn_zone", .text, default: "(from the host's files)",
            "The vnet's SDN zone, for agents outside Proxmox."),
        ConfigurationKey(
            "network.<name>.routing_domain", .text, default: "(that of its bridge and VLAN)",
            "Separates networks with the same addresses."),
        ConfigurationKey("network.<name>.description", .text, default: "(none)", "Free text."),
        ConfigurationKey(
            "network.<name>.group", .text, default: "(none)",
            "Its group in Foreman's External IPAM."),
    ]
}
