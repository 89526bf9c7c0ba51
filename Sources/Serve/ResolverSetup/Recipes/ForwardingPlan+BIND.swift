extension ForwardingPlan {
    var bind: Recipe {
        Recipe(
            lines: [
                "// 1. Into options { } of /etc/bind/named.conf.options, in place of what",
                "// you pasted before. If you have a validate-except of your own, extend that.",
            ] + bindOptions
                + [
                    "",
                    "// 2. Into /etc/bind/named.conf.local, likewise, then:",
                    "//   named-checkconf && rndc reconfig && rndc flush",
                ] + bindZones,
            removal: "delete both parts, and run the same commands.")
    }

    private var bindOptions: [String] {
        let insecure = insecureZones.map { "    \"\($0.name)\";" }
        let empty = Set(zones.flatMap { BuiltInZones.below($0.name) }).sorted()
        let names = forwardZones.map { "\"\($0.name)\";" }.joined(separator: " ")
        return Self.remarked(
            "// Do not validate these zones: they have no DS record (DNSSEC).",
            insecure.isEmpty ? [] : ["validate-except {"] + insecure + ["};"])
            + Self.remarked(
                "// Without this, BIND answers for these zones itself.",
                empty.map { "disable-empty-zone \"\($0)\";" })
            + Self.remarked(
                "// If you use deny-answer-addresses (rebinding protection), it has to end with:",
                names.isEmpty ? [] : ["//   except-from { \(names) };"])
    }

    /// A `static-stub` zone statement for each zone. A zone of the type `forward` would lose
    /// against a parent zone that BIND serves itself, even a built-in empty one. The forwarders are
    /// still needed: `server-addresses` takes no port.
    private var bindZones: [String] {
        let forwarders = endpoints.map { "\($0.address) port \($0.port);" }.joined(separator: " ")
        let addresses = Set(endpoints.map { "\($0.address);" }).sorted().joined(separator: " ")
        return zones.flatMap { zone in
            [
                "zone \"\(zone.name)\" {", "    type static-stub;",
                "    server-addresses { \(addresses) };", "    forward only;",
                "    forwarders { \(forwarders) };", "};",
            ]
        }
    }
}
