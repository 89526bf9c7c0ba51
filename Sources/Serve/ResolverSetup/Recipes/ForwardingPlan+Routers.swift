extension ForwardingPlan {
    /// A static entry of RouterOS forwards to one address, or to a named list of them.
    var mikroTik: String {
        atUsualPort("RouterOS") { addresses in
            Self.lines(
                [
                    "# Paste this into the router's terminal. It replaces what it added before.",
                    "/ip dns static remove [find comment=pipam]",
                    "/ip dns forwarders remove [find name=pipam]",
                    "/ip dns forwarders add name=pipam dns-servers="
                        + addresses.joined(separator: ","),
                ]
                    + zones.map {
                        "/ip dns static add name=\"\($0.name)\" type=FWD match-subdomain=yes "
                            + "forward-to=pipam comment=pipam"
                    } + ["/ip dns cache flush"])
        }
    }

    /// UniFi has only its web pages for this.
    var uniFi: String {
        atUsualPort("UniFi") { addresses in
            Self.lines(
                [
                    "# In the gateway's settings, create a DNS record of the type Forward Domain",
                    "# for each line: its domain name, and its DNS server.",
                ] + zones.flatMap { zone in addresses.map { "\(zone.name)  \($0)" } })
        }
    }

    /// The recipe for a program that asks port 53 only, or why there is none.
    func atUsualPort(_ program: String, _ recipe: (_ addresses: [String]) -> String) -> String {
        let usual = endpoints.filter { $0.port == NameServerEndpoint.usualPort }
        guard usual.isEmpty else { return recipe(usual.map(\.address)) }
        return Self.lines([
            "# \(program) asks port 53 only, and the agents answer at "
                + endpoints.map(\.description).joined(separator: ", ") + ".",
            "# Have them listen at port 53 (nameserver.listen in /etc/pipam/config.toml).",
        ])
    }
}
