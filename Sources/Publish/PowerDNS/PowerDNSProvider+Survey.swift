import ForeignZones
import HTTPClient
package import Inventory
import JSON
package import Planning
import Problems
package import Records

extension PowerDNSProvider {
    /// Finds the zone of each record set. Lists the zones every time, since a new one may hide
    /// names of another; the server's version and the details of zones in use are cached.
    package func survey(
        _ keys: some Sequence<RecordSetKey> & Sendable
    ) async throws(ProviderError) -> Survey<RecordSetKey> {
        var survey = Survey<RecordSetKey>()
        let traits = try await traits()
        survey.server = traits.name
        let document: JSONValue
        do {
            document = try await client.get("/zones?dnssec=false", deadline: settings.readTimeout)
        } catch {
            // The key may be one that the server gets later.
            if traits.isHidden { server = nil }
            throw error
        }
        let list = try ServerZone.list(document)
        let present = Dictionary(list.map { ($0.name, $0) }, uniquingKeysWith: { $1 })
        let listed = addedZones.union(settings.zones)
        var placement = Placement(
            server: traits.isHidden ? "PowerDNS, as far as the key may see," : "PowerDNS",
            present: Set(present.keys),
            list: ZoneList(of: name, forward: listed, bounds: listBounds),
            creation: settings.createsZones ? .allowed : .forbidden)
        let (placed, created) = placement.place(keys, in: &survey)
        let used = placed.union(listed.intersection(present.keys))
        let found = ServerZone.serials(document)
        let changed = changes.recordSerials(found)
        for zone in changed where found[zone] == nil { serials.forget(zone) }
        for (zone, serial) in found { serials.see(serial, of: zone) }
        remember(present, changed: changed)
        try await readDetails(
            of: used.sorted(), variants: ServerZone.variants(document), into: &survey)
        for zone in created { survey.zones["\(zone)"] = plan(creationOf: zone) }
        return survey
    }

    /// Zones that were added, removed or restored since the last call.
    package func drainChangedZones() -> Set<DomainName> { changes.drain() }

    /// Zones that got a serial since the last call which our own writes do not explain.
    package func drainForeignChanges() -> Set<DomainName> { serials.drain() }

    private func traits() async throws(ProviderError) -> ServerTraits {
        if let server, !server.isOld(now: .now) { return server }
        // A key for single zones may not read this. A wrong one fails at the list of zones.
        let response = try await client.demand(
            .get, "", deadline: settings.readTimeout, tolerating: [401, 403])
        guard response.isSuccess else {
            let traits = ServerTraits(version: nil, now: .now)
            server = traits
            return traits
        }
        let document = try PowerDNSClient.document(
            response.body, call: "GET \(client.shown(""))")
        guard let version = document["version"]?.text else {
            throw ProviderError(malformed: "GET /servers/\(settings.server)", at: ".version")
        }
        if let type = document["daemon_type"]?.text, type != "authoritative" {
            throw ProviderError(
                "PowerDNS at \(settings.baseURL) is \(type.prefix(40))",
                remedy: "set dns.powerdns.url to an authoritative server")
        }
        let traits = ServerTraits(version: version, now: .now)
        server = traits
        return traits
    }

    /// Rebuilds `zones` from the server's list. Zones that are not in `changed` keep their cached
    /// state.
    private func remember(_ present: [DomainName: ServerZone], changed: Set<DomainName>) {
        let earlier = zones
        zones = [:]
        for (name, zone) in present {
            let obstacle =
                zone.isTransferredIn
                ? ProviderError(
                    "\(name) is a zone of kind \(zone.kind.prefix(40)) there, which its primary "
                        + "overwrites", remedy: "set dns.powerdns.url to the primary") : nil
            var state = ZoneState(name, zone: zone, obstacle: obstacle)
            if let known = earlier["\(name)"], !changed.contains(name) {
                state.inherit(known, now: .now)
            }
            zones["\(name)"] = state
        }
    }

    private func readDetails(
        of names: [DomainName], variants: [DomainName: [String]],
        into survey: inout Survey<RecordSetKey>
    ) async throws(ProviderError) {
        let now = ContinuousClock.now
        let old = names.filter { zones["\($0)"]?.hasOldDetails(now: now) ?? false }
        let paths = old.map { name in (zones["\(name)"]?.path ?? "") + "?rrsets=false" }
        let answers = try await client.getAll(paths, deadline: settings.readTimeout)
        for (name, (path, answer)) in zip(old, zip(paths, answers)) {
            let details = ZoneDetails(try PowerDNSClient.document(answer, call: "GET \(path)"))
            zones["\(name)"]?.details = details
            zones["\(name)"]?.detailsReadAt = now
            if details.isSigned { try await checkSignatures(of: name) }
        }
        for name in names {
            let warnings = variants[name, default: []].map { variant in
                let error = ProviderError(
                    "PowerDNS serves the variant \(variant) instead of \(name) to some networks, "
                        + "and pipam does not write to variants",
                    remedy: "leave the variant out of their view, or add the records there yourself"
                )
                return ProviderWarning(key: "variant-\(variant)", error)
            }
            survey.zones["\(name)"] = .init(
                obstacle: zones["\(name)"]?.obstacle, warnings: warnings)
        }
    }

    /// Blocks writing to a zone that was signed elsewhere (PRESIGNED). New records would have no
    /// signatures, and validating resolvers would reject them.
    private func checkSignatures(of name: DomainName) async throws(ProviderError) {
        guard let state = zones["\(name)"], state.obstacle == nil, let path = state.path else {
            return
        }
        let metadata = try ZoneMetadata(
            try await client.get("\(path)/metadata", deadline: settings.readTimeout), of: path)
        guard metadata.isPresigned else { return }
        zones["\(name)"]?.obstacle = ProviderError(
            .permanent,
            reason: "\(name) has signatures that were made elsewhere (PRESIGNED), so "
                + "resolvers would reject a changed record",
            remedies: [
                """
                write to the server that signs the zone, or have PowerDNS sign it: `pdnsutil \
                unset-presigned \(name)`, then `pdnsutil secure-zone \(name)`
                """
            ])
    }

    private func plan(creationOf zone: DomainName) -> Survey<RecordSetKey>.Zone {
        var obstacle: ProviderError?
        if settings.nameservers.isEmpty {
            obstacle = ProviderError(
                "\(zone) would be created without name servers",
                remedy: "name them in the settings, or create it there")
        }
        zones["\(zone)"] = ZoneState(zone, zone: nil, obstacle: obstacle)
        let warning = ProviderError("PowerDNS has no zone \(zone): it is created")
        return .init(obstacle: obstacle, warnings: [ProviderWarning(key: "created", warning)])
    }
}
