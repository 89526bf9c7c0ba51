extension ForwardingPlan {
    /// A static entry of RouterOS forwards to one address, or to a named list of them.
    var mikroTik: Recipe {
        atUsualPort("RouterOS") { addresses in
            Recipe(
                lines: [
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
    var uniFi: Recipe {
        atUsualPort("UniFi") { addresses in
            Recipe(
                lines: [
                    "# In the gateway's settings, create a DNS record of the type Forward Domain",
                    "# for each line: its domain name, and its DNS server.",
                ] + zones.flatMap { zone in addresses.map { "\(zone.name)  \($0)" } })
        }
    }
}
