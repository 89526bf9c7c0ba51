package import Records

/// Something about records that is wrong, or that their author should know.
package struct RecordFinding: Hashable, Sendable {
    /// What was found: first the errors, then the warnings.
    package enum Kind: Hashable, Sendable {
        // Errors: such a zone answers wrongly or cannot be transferred.
        case outsideZones
        case aliasAtApex
        case aliasNotAlone
        case several(RecordType)
        case belowRedirection
        case redirectionAboveNames
        case redirectionBesideDelegation
        case wildcardDivision
        case signerAtApex
        case ofInnerZone(String)
        case signerWithoutDelegation
        case authority
        case forSigning
        case forMessages
        case tooLarge(octets: Int)
        // Warnings.
        case targetMissing(String)
        case targetWithoutAddress(String)
        case targetIsAlias(String)
        case targetElsewhere(String)
        case glueMissing(String)
        case belowDelegation
        case hostName
        case circularAlias
        case noHostName
        case askedByMulticast
        case publicTopLevel
    }

    package let key: RecordSetKey
    package let kind: Kind

    package init(_ kind: Kind, at key: RecordSetKey) {
        self.key = key
        self.kind = kind
    }

    /// Whether the finding refuses the records; with a warning they are accepted.
    package var isError: Bool {
        switch kind {
        case .targetMissing, .targetWithoutAddress, .targetIsAlias, .targetElsewhere, .glueMissing,
            .belowDelegation, .hostName, .circularAlias, .noHostName, .askedByMulticast,
            .publicTopLevel:
            false
        default: true
        }
    }
}

extension RecordFinding: CustomStringConvertible {
    /// What is wrong, with the set's name and type in front.
    package var description: String { "\(key): \(text)" }

    private var text: String {
        switch kind {
        case .outsideZones: "lies in none of the zones"
        case .aliasAtApex:
            "a zone's own name has SOA and NS records, and a CNAME can have no others beside it"
        case .aliasNotAlone: "a CNAME can have no other records beside it"
        case .several(let type): "a name has one \(type) record at most"
        case .belowRedirection: "lies below a DNAME, which answers for all names there"
        case .redirectionAboveNames:
            "a DNAME redirects all names below it, and some of those have records or are zones; "
                + "remove them first"
        case .redirectionBesideDelegation: "a DNAME and a delegation exclude each other"
        case .wildcardDivision: "a wildcard can neither be delegated nor redirected"
        case .signerAtApex: "the DS records of a zone belong to the zone above it"
        case .ofInnerZone(let zone):
            "lies in \(zone), a zone of its own here; the zone around it has NS and DS records of "
                + "its name, and addresses"
        case .signerWithoutDelegation:
            "DS records need the NS records of a delegation at the same name"
        case .authority: "a zone's SOA record is made here; pipamctl zone add says what it holds"
        case .forSigning: "signing makes such records itself"
        case .forMessages: "zones hold no such type"
        case .tooLarge(let octets): "\(octets) octets are more than an answer holds"
        case .targetMissing(let name): "\(name) does not exist"
        case .targetWithoutAddress(let name): "\(name) has no address"
        case .targetIsAlias(let name): "\(name) is an alias, which RFC 2181 section 10.3 forbids"
        case .targetElsewhere(let name):
            "\(name) is outside pipam's zones, so clients of dnsmasq or Pi-hole get no address; "
                + "print their configuration again with pipamctl resolver, or \(name) itself may "
                + "stop resolving"
        case .glueMissing(let name): "\(name) is under the delegation and has no address here"
        case .hostName: "replaces the record that pipam makes for a host or name server"
        case .circularAlias: "the alias leads back to itself, so that nobody gets an answer"
        case .noHostName: "this is not a valid host name: use only letters, digits and hyphens"
        case .publicTopLevel:
            "this is a whole top-level domain: clients lose all names in it that are not here"
        case .askedByMulticast:
            "most computers resolve .local by multicast (mDNS), and ask no name server"
        case .belowDelegation: "is under a delegation, so it is never served"
        }
    }
}
