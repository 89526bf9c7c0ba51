import Documents
import Inventory
import SettingsSchema
import Zones

/// Checks that our zones do not cover names of others.
extension ConfigurationDecoder {
    /// Warns of zones that are a whole public top-level domain, and of those in .local.
    mutating func warnOfTopLevel(_ apexes: [DomainName], _ section: ConfigurationSection) {
        for apex in apexes {
            guard let message = Self.objection(to: apex) else { continue }
            if section.elements("zones")?.isEmpty == false {
                warn(section, "zones", message)
            } else {
                let mappings = document.section("mapping")
                let entry = mappings.entries.first { zoneName($0.key) == apex }
                warn(mappings, entry?.key ?? "", line: entry?.line, message)
            }
        }
    }

    /// The warning for a zone that is in .local or is a public top-level domain; otherwise `nil`.
    private static func objection(to apex: DomainName) -> String? {
        let remedy = "use a domain of your own, or one such as internal or lan"
        if apex.isAskedByMulticast {
            return "\(apex) is in .local, which most computers resolve by multicast (RFC 6762) and "
                + "not through a name server; \(remedy)"
        }
        guard apex.isPublicTopLevel else { return nil }
        return "\(apex) is a whole top-level domain, and clients of this server would lose all "
            + "other names in it; \(remedy)"
    }

    /// Reports reverse zones that cover others' networks, or too many. `dns.reverse_zones` was
    /// checked when it was read; without it, the mappings' networks count.
    mutating func checkReverseZones() {
        warnOfClassless()
        if let networks = configuration.zones.reverseNetworks {
            if let error = reverseZoneError(networks) {
                report(document.section("dns"), "reverse_zones", "\(error)")
            }
            return
        }
        let mappings = configuration.mappings.filter(\.hasReverse)
        for mapping in mappings {
            for network in mapping.networks where ReverseZone.isTooWide(network) {
                report(
                    section(of: mapping), "networks",
                    "\(network) would replace other people's reverse zones; set dns.reverse_zones "
                        + "to the networks you own, or reverse = false here")
            }
        }
        if let error = reverseZoneError(mappings.flatMap(\.networks)),
            let largest = mappings.max(by: { $0.networks.count < $1.networks.count })
        {
            report(section(of: largest), "networks", "\(error)")
        }
    }

    /// Warns if a zone of `dns.classless_zones` is not served, and if `dns.rfc2317`, which a small
    /// public network needs, also changes a private one.
    private mutating func warnOfClassless() {
        let networks =
            configuration.zones.reverseNetworks
            ?? configuration.mappings.filter(\.hasReverse).flatMap(\.networks)
        let named = configuration.zones.classlessZones
        let zones =
            (try? ReverseZone.covering(
                networks, isClassless: configuration.zones.usesRFC2317, named: named)) ?? []
        for zone in named where !zones.contains(zone) {
            guard let outer = zones.first(where: { $0.network.contains(zone.network) }) else {
                continue
            }
            warn(
                document.section("dns").section("classless_zones"), "\(zone.network)",
                "has no effect, since the zone \(outer.apex) covers this network; list only the "
                    + "networks that you own in dns.reverse_zones, and name each small one here")
        }
        let classless = zones.filter { ClasslessName($0.apex) != nil && !named.contains($0) }
        guard let zone = classless.first(where: { AddressClass.isPrivate($0.network.network) }),
            classless.contains(where: { !AddressClass.isPrivate($0.network.network) })
        else { return }
        warn(
            document.section("dns"), "rfc2317",
            "the private network \(zone.network) gets the zone \(zone.apex) too; if you have "
                + "a zone around it, or resolvers, secondaries or providers need its usual zone, "
                + "list its /24 in dns.reverse_zones")
    }

    /// The error in deriving reverse zones from the networks, if any. Skips networks that are too
    /// wide, which were already reported.
    private func reverseZoneError(_ networks: [CIDR]) -> ReverseZoneError? {
        do {
            _ = try ReverseZone.covering(
                networks.filter { !ReverseZone.isTooWide($0) },
                isClassless: configuration.zones.usesRFC2317,
                named: configuration.zones.classlessZones)
            return nil
        } catch {
            return error
        }
    }

    private func section(of mapping: Configuration.Mapping) -> ConfigurationSection {
        let mappings = document.section("mapping")
        let entry = mappings.entries.first { zoneName($0.key) == mapping.domain }
        return ConfigurationSection(
            entry?.node, path: mappings.path + [entry?.key ?? "\(mapping.domain)"])
    }
}

extension CIDR {
    /// The shortest prefix for a reverse zone, that of the largest blocks that single organisations
    /// hold. Unique local addresses are free for everybody.
    var shortestReversePrefixLength: Int {
        network.isIPv4 ? 8 : AddressClass.isUniqueLocal(network) ? 7 : 16
    }
}
