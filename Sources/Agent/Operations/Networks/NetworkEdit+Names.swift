import ClusterState
import Control
import Inventory
import Monitor
import StateStorage
import Zones

// Who decides the names of a network's guests: the command, or the settings file.

extension NetworkEdit {
    /// Reconciles the network's domain with the settings file's `[mapping]` sections, overriding
    /// one without special rules if necessary. Throws if the file does not allow the requested
    /// names.
    ///
    /// - Parameter old: its prefix so far; `nil` for `network add`, which takes nothing from a
    ///   mapping.
    func settleNames(of new: inout AddedNetwork, formerly old: ClaimPool?) throws(ControlError) {
        let pool = new.network.pool
        guard request.decidesNames || pool != (old ?? pool) else { return }
        if let old, pool != old, new.replacedPrefix == nil { try carryNames(to: &new, from: old) }
        let known = networks.configured(pool)
        let own = ((known.mapping == nil ? [] : [pool]) + new.replacedPools).compactMap(
            given.mapping
        ).first
        if let own, new.names == .inDomain(own.domain),
            new.network.isAmendment || new.replacedPrefix != nil
        {
            new.names = .unspecified
        }
        if new.names == .unspecified, new.replacedPrefix == pool.subnet { new.replacedPrefix = nil }
        if let mapping = own ?? (new.network.isAmendment ? known.mapping : nil),
            ![.unspecified, .inDomain(mapping.domain)].contains(new.names)
        {
            let isAsked = request.decidesNames && old != nil || new.replacedPrefix != nil
            guard mapping.hasOnlyDefaults,
                own == nil || isAsked && known.source != .section
            else { throw refusal(of: known, mappedBy: mapping) }
            if own != nil { new.replacedPrefix = new.replacedPrefix ?? pool.subnet }
        }
        if case .inDomain(let domain) = new.names { try check(domain, for: known) }
    }

    /// Carries the domain of a `[mapping]` without special rules over to the network's new prefix.
    /// A declared network keeps it only if it grows, since the mapping may be meant for the
    /// addresses that it leaves.
    private func carryNames(to new: inout AddedNetwork, from old: ClaimPool) throws(ControlError) {
        let mapping = given.mapping(of: old)
        if new.network.isAmendment {
            if let mapping, !mapping.hasOnlyDefaults {
                throw refusal(of: networks.configured(old), mappedBy: mapping)
            }
        } else {
            let grows = new.network.pool.overlaps(old) && new.network.prefix.contains(old.subnet)
            guard grows, mapping?.hasOnlyDefaults == true else { return }
        }
        new.replacedPrefix = old.subnet
        if mapping != nil, !request.decidesNames { new.names = .unspecified }
    }

    private func check(_ domain: DomainName, for known: KnownNetwork) throws(ControlError) {
        let prefix = known.network.prefix
        if known.origins[.searchDomain] == .section, let written = known.writtenDomain,
            written != domain
        {
            throw .conflict(
                "domain of network \(known.handle) is set to \(written.undotted) in "
                    + known.place(of: .section, path: path),
                remedy: "give that domain, or change domain there first")
        }
        if let skipped = given.naming.selection.skipped.first(where: { $0.contains(prefix) }) {
            throw .conflict(
                "\(prefix) gets no names, since skip_cidrs in \(path) has \(skipped)",
                remedy: "remove it from skip_cidrs there")
        }
        if let catalog = given.zones.catalog,
            catalog.isAtOrBelow(domain) || domain.isAtOrBelow(catalog)
        {
            throw .conflict(
                "\(domain) overlaps the catalog zone \(catalog)",
                remedy: "give another domain")
        }
    }

    private func refusal(of known: KnownNetwork, mappedBy mapping: NamingPolicy.Mapping)
        -> ControlError
    {
        let section = known.source == .section ? [known.values(from: [.section]).sectionTitle] : []
        let rules = (mapping.ruleKeys + section).joined(separator: " and ")
        return .conflict(
            "\(known.network.prefix) is mapped to \(mapping.domain.undotted) in \(path)"
                + (rules.isEmpty ? "" : ", with \(rules)"),
            remedy: "change networks in [mapping.\"\(mapping.domain.undotted)\"] there"
                + (rules.isEmpty
                    ? commandHint(", or run \(known.setCommand) with --domain or --no-names") : ""))
    }
}
