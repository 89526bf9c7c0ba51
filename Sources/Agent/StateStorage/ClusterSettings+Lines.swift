package import ClusterState
import Inventory
import Planning
import Zones

extension ClusterSettings {
    /// The settings by configuration key, without secrets, for comparing them.
    private var lines: [String: String] {
        var lines: [String: String] = [
            "dns.zones": Self.list(naming.zones),
            "dns.reserved_names": Self.list(naming.reservedNames.sorted()),
            "dns.reverse_zones": Self.list(reverseNetworks),
            "dns.rfc2317": "\(isClassless)",
            "dns.catalog": zones.catalog?.description ?? "",
            "dns.contact": zones.contact?.text ?? "",
            "stopped": naming.withdrawsStopped ? "withdraw" : "keep",
            "name_source": naming.usesHostNames ? "agent" : "",
            "ipv6_inherit_ipv4_fqdn": naming.inheritsIPv4Names.map { "\($0)" } ?? "",
            "skip_cidrs": Self.list(naming.selection.skipped),
            "ip_map": Self.list(
                naming.selection.translations.map { "\($0.seen) -> \($0.published)" }),
            "brake.count": "\(brake.count)",
            "brake.percent": "\(brake.percent)",
        ]
        for (key, seconds) in zones.times.byKey { lines["dns.\(key)"] = "\(seconds)" }
        for zone in classlessZones { lines["dns.classless_zones.\(zone.network)"] = "\(zone.apex)" }
        for server in zones.nameServers {
            lines["dns.name_servers.\(server.name)"] =
                server.addresses.isEmpty ? "no addresses" : Self.list(server.addresses)
        }
        naming.filter.add(to: &lines)
        for mapping in naming.mappings {
            mapping.add(to: &lines)
        }
        for network in addedNetworks.map(\.network).filter(\.isAmendment) + networks {
            network.add(to: &lines)
        }
        for network in naming.unnamed { lines["network.\(network.name).no_names"] = "true" }
        for (name, provider) in providers {
            lines["dns.\(name).url"] = provider.address
            lines["dns.\(name).auto_approve"] = "\(provider.isAutomaticallyApproved)"
            provider.view?.add(to: &lines, below: "dns.\(name).")
        }
        for (name, server) in ipamServers {
            lines["ipam.\(name).url"] = server.address
            lines["ipam.\(name).auto_approve"] = "\(server.isAutomaticallyApproved)"
        }
        return lines.filter { !$0.value.isEmpty }
    }

    /// The keys whose values differ between two settings, sorted.
    package func differences(
        from others: ClusterSettings
    ) -> [(key: String, ours: String?, theirs: String?)] {
        var ours = lines
        var theirs = others.lines
        // A list that equals the default differs from it only in leaving added zones out.
        for (name, provider) in providers where naming.zones == others.naming.zones {
            let key = "dns.\(name).zones"
            guard ours[key] == theirs[key], let isOpen = provider.getsAddedZones,
                others.providers[name]?.getsAddedZones == !isOpen
            else { continue }
            let list = Self.list(naming.zones)
            (ours[key], theirs[key]) = isOpen ? (nil, list) : (list, nil)
        }
        return Set(ours.keys).union(theirs.keys).sorted().compactMap { key in
            ours[key] == theirs[key] ? nil : (key, ours[key], theirs[key])
        }
    }

    fileprivate static func list(_ items: [some CustomStringConvertible]) -> String {
        items.map(\.description).joined(separator: ", ")
    }
}

extension ProviderView {
    fileprivate func add(to lines: inout [String: String], below prefix: String) {
        lines[prefix + "zones"] = ClusterSettings.list(zones)
        lines[prefix + "mappings"] = ClusterSettings.list(mappings.sorted())
        lines[prefix + "ip_map"] = ClusterSettings.list(
            selection.translations.map { "\($0.seen) -> \($0.published)" })
        lines[prefix + "private_addresses"] = hasPrivateAddresses ? "true" : ""
        filter.add(to: &lines, below: prefix)
    }
}

extension NamingPolicy.Mapping {
    fileprivate func add(to lines: inout [String: String]) {
        let domainText = routingDomain == .global ? "" : "@\(routingDomain)"
        let key = "mapping.\(domain.undotted)\(domainText)"
        lines["\(key).networks"] = ClusterSettings.list(
            networks.map { network in
                "\(network)"
                    + (serviceRecords[network].map { " as \($0)" } ?? "")
            })
        lines["\(key).trust"] = trustsAll ? "all" : ""
        lines["\(key).trusted_pools"] = trustedPools.sorted().joined(separator: ", ")
        lines["\(key).trusted_tags"] = trustedTags.sorted().joined(separator: ", ")
        lines["\(key).services"] = services.map(\.text).sorted().joined(separator: ", ")
        lines["\(key).public"] = isPublic ? "true" : ""
        lines["\(key).reverse"] = hasReverse ? "" : "false"
        filter.add(to: &lines, below: key + ".")
    }
}

extension Network {
    fileprivate func add(to lines: inout [String: String]) {
        let start = "network.\(isAmendment ? "\(pool)" : name ?? "\(prefix)")."
        for field in fields where field != (isAmendment ? .prefix : .name) {
            lines[start + field.rawValue] = text(of: field)
        }
        if !isAmendment, routingDomain != .global {
            lines[start + "routing_domain"] = "\(routingDomain)"
        }
    }
}

extension ZoneSettings.Times {
    /// Each time with its key in `[dns]`.
    var byKey: [(key: String, seconds: UInt32)] {
        [
            ("ttl_guest", guest), ("ttl_static", fixed), ("ttl_ns", nameServer),
            ("soa_refresh", refresh), ("soa_retry", retry), ("soa_expire", expire),
            ("soa_minimum", negative),
        ]
    }
}

extension GuestFilter {
    /// Each list with its key, sorted.
    var byKey: [(key: String, names: [String])] {
        [
            ("only_tags", onlyTags), ("only_pools", onlyPools), ("skip_tags", skippedTags),
            ("skip_pools", skippedPools),
        ].map { ($0, $1.sorted()) }
    }

    fileprivate func add(to lines: inout [String: String], below prefix: String = "") {
        for (key, names) in byKey { lines[prefix + key] = names.joined(separator: ", ") }
    }
}
