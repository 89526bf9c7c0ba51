extension ConfigurationKey {
    static let listening = [
        ConfigurationKey(
            "listening.enabled", .boolean, default: "(off; status says what it would bring)",
            "Learn the addresses of virtual machines without a guest agent from what they send "
                + "through their ports on the host."),
        ConfigurationKey(
            "listening.ask", .boolean, default: "(off; setup proposes it)",
            "When such a VM is heard with a second address, ask it by ARP, on its own port, "
                + "which of the two it has."),
        ConfigurationKey(
            "listening.devices", .boolean, default: "(off; setup proposes it)",
            "Hear ARP on the hosts' bridges, to know the addresses of printers and other devices "
                + "and to find duplicate addresses. Off while listening.enabled is false."),
    ]

    static let network = [
        ConfigurationKey(
            "network.<name>.prefix", .text, default: "(the name, if it is a network)",
            "The network's addresses: \"10.0.5.0/24\"."),
        ConfigurationKey(
            "network.<name>.gateway", .texts, default: "(the one that its guests have)",
            "The router that new guests get. No claim gets its address."),
        ConfigurationKey(
            "network.<name>.name_servers", .texts, default: "[]",
            "The resolvers that new guests get."),
        ConfigurationKey(
            "network.<name>.domain", .text, default: "(that of its mapping)",
            "The domain in which new guests look up short names."),
        ConfigurationKey(
            "network.<name>.ranges", .texts, default: "(the whole network)",
            "The addresses to give out, in this order: \"10.0.5.50-10.0.5.99\"."),
        ConfigurationKey(
            "network.<name>.dhcp", .texts, default: "[]",
            "The pools of DHCP servers, which no claim gets an address of."),
        ConfigurationKey(
            "network.<name>.reserved", .texts, default: "[]",
            "Further addresses, ranges and networks that no claim gets."),
        ConfigurationKey(
            "network.<name>.probe", .boolean, default: "true",
            "Ask whether a device has an address before a claim gets it."),
        ConfigurationKey(
            "network.<name>.bridge", .texts, default: "(those that its guests are on)",
            "Its bridge or vnet. Users of Proxmox who may use that one may claim addresses."),
        ConfigurationKey(
            "network.<name>.vlan", .integer(1...4_094), default: "(none)",
            "The tag that guests need on that bridge."),
        ConfigurationKey(
            "network.<name>.sdn_zone", .text, default: "(as the host's files have it)",
            "The SDN zone of that vnet, for agents that do not run on a Proxmox host."),
        ConfigurationKey(
            "network.<name>.routing_domain", .text, default: "(that of its bridge and VLAN)",
            "Where several networks use the same addresses: the one that is meant."),
        ConfigurationKey(
            "network.<name>.description", .text, default: "(none)", "A description for people."),
        ConfigurationKey(
            "network.<name>.group", .text, default: "(none)",
            "The group of Foreman's External IPAM that the network is in."),
    ]
}
