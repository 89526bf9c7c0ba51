package import Inventory
import Zones

// MARK: - Queries

extension ReplicatedState {
    /// What of one guest is published, and what is not.
    package struct PublicationStatus: Hashable, Sendable {
        /// The guest's claims to records that are published.
        package let published: [Publication.Claim]
        /// What is not published for the guest, with the reasons.
        package let findings: [Publication.Finding]
    }

    /// What is published and withheld for a guest; `nil` if the guest is not known.
    package func publicationStatus(of id: GuestID) -> PublicationStatus? {
        guard let entry = guests[id] else { return nil }
        let publication = entry.publication(under: settings.naming, rules)
        var findings = publication.findings
        if entry.goneAtSeconds != nil {
            findings.append(.init(subject: "guest", reason: .destroyed))
        }
        var published: [Publication.Claim] = []
        for claim in publication.claims {
            guard let reason = withholdingReason(for: claim, of: id) else {
                published.append(claim)
                if let address = claim.address, let mac = zones.keeper(ofPointerFor: claim) {
                    findings.append(
                        .init(subject: "\(address)", reason: .reverseNameKept(for: mac)))
                }
                continue
            }
            let subject = claim.address.map(\.description) ?? claim.name.description
            let finding = Publication.Finding(subject: subject, reason: reason)
            if !findings.contains(finding) {
                findings.append(finding)
            }
        }
        return PublicationStatus(published: published, findings: findings)
    }

    /// Why a guest's claim is not published, not even by its entry; `nil` if it is.
    func withholdingReason(for claim: Publication.Claim, of id: GuestID) -> Withholding? {
        let reason = zones.objection(to: claim, of: id)
        guard case .staticName? = reason, claim.isHost else { return reason }
        let isShared = entriesPublishing(for: id).contains {
            $0.name == claim.name && $0.address == claim.address
        }
        return isShared ? nil : reason
    }

    /// The guest that is published with a name, or with the address of a reverse name; of several,
    /// the last.
    package func guest(publishedAt name: DomainName) -> GuestID? {
        zones.claims(at: name).filter { withholdingReason(for: $0.claim, of: $0.guest) == nil }
            .map(\.guest).max()
    }

    /// Whether a guest has a name in DNS.
    package func hasName(_ id: GuestID) -> Bool {
        zones.hasName(id) || !entriesPublishing(for: id).isEmpty
    }

    /// The name under which a guest has a published address in DNS; `nil` if it has none.
    package func name(of address: ScopedAddress, for id: GuestID) -> DomainName? {
        zones.name(of: address, for: id)
            ?? entriesPublishing(for: id).first { $0.address == address }?.name
    }

    /// The operator's entries that publish a guest's record in its place: they have the guest's
    /// name and address, and no different MAC address.
    func entriesPublishing(for id: GuestID) -> [ManualEntry] {
        manualEntries(of: id).filter { entry in
            zones.hostClaims(of: id).contains {
                $0.name == entry.name && $0.address == entry.address.address
            }
        }
    }
}
