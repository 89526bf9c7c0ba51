extension ForwardingPlan {
    /// The RouterOS commands that forward the zones. They create a named list of forwarders, since
    /// a static entry takes either one address or such a list.
    var mikroTik: Recipe {
        atUsualPort("RouterOS") { addresses in
            let list = Self.forwarderList(for: zones[0])
            var lines = [
                "# Paste this into the router's terminal. It replaces what it added before."
            ]
            lines += mikroTikCleanup
            lines.append(
                "/ip dns forwarders add name=\(list) dns-servers="
                    + addresses.joined(separator: ","))
            lines += zones.map {
                "/ip dns static add name=\"\($0.name)\" type=FWD match-subdomain=yes "
                    + "forward-to=\(list) comment=pipam"
            }
            lines += Self.remarked(
                "# The first entry that matches counts, so get ahead of a parent's wildcard.",
                forwardZones.compactMap(Self.moveAheadOfParents))
            let wildcard = """
                A wildcard with regexp= goes before all these entries. If one covers \
                \(mainDomain), write it with name= and match-subdomain=yes, and paste this again.
                """
            return Recipe(
                lines: lines + ["/ip dns cache flush"],
                removal: "run:\n  /ip dns static remove [find comment=pipam forward-to=\(list)]; "
                    + "/ip dns forwarders remove [find name=\(list)]",
                notes: [wildcard])
        }
    }

    /// The name of the RouterOS forwarder list. It contains the first zone's name, so that a second
    /// cluster gets its own list.
    private static func forwarderList(for zone: Zone) -> String {
        "pipam-" + zone.name.replacing(".", with: "-").replacing("/", with: "-")
    }

    /// RouterOS commands that remove what an earlier paste added. The forwarder list may have been
    /// named after any of the zones or, up to 0.6.0, `pipam`.
    private var mikroTikCleanup: [String] {
        zones.flatMap { zone in
            let list = Self.forwarderList(for: zone)
            return [
                "/ip dns static remove [find comment=pipam name=\"\(zone.name)\"]",
                "/ip dns static remove [find comment=pipam forward-to=\(list)]",
                "/ip dns forwarders remove [find name=\(list)]",
            ]
        } + [
            ":if ([:len [/ip dns static find forward-to=pipam]] = 0) "
                + "do={ /ip dns forwarders remove [find name=pipam] }"
        ]
    }

    /// The RouterOS command that moves the zone's entry just before the first entry of a parent
    /// domain. At the top of the list, it would also override the user's own entries within the
    /// zone.
    private static func moveAheadOfParents(_ zone: Zone) -> String? {
        guard !zone.parents.isEmpty else { return nil }
        let names = zone.parents.map { "name=\"\($0)\"" }.joined(separator: " or ")
        return ":foreach parent in=[:pick [/ip dns static find where \(names)] 0 1] "
            + "do={ /ip dns static move [find comment=pipam name=\"\(zone.name)\"] "
            + "destination=$parent }"
    }

    /// The Forward Domain records to enter in UniFi's web interface, the only way to set them.
    var uniFi: Recipe {
        atUsualPort("UniFi") { addresses in
            Recipe(
                lines: [
                    "# In the gateway's settings, create a DNS record of the type Forward Domain",
                    "# for each line: its domain name, and its DNS server. Delete earlier ones.",
                ] + zones.flatMap { zone in addresses.map { "\(zone.name)  \($0)" } },
                removal: "delete these records.")
        }
    }
}
