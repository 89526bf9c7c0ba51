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
            guard let reason = zones.objection(to: claim, of: id) else {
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
}
