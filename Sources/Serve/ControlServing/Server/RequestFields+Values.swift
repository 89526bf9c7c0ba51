import Control

/// Reads values that only some routes accept.
extension RequestFields {
    /// The longest name or id of a node.
    static let maximumNodeOctets = 255
    /// The longest name of a routing domain.
    static let maximumRoutingDomainOctets = 64
    /// The longest prefix or name of a network, in octets.
    static let maximumNetworkOctets = 64
    /// The longest address, in octets.
    static let maximumAddressOctets = 45

    /// A text; throws if it is missing.
    mutating func requiredText(_ name: String, maximumOctets: Int) throws(ControlError) -> String {
        guard let text = try text(name, maximumOctets: maximumOctets) else {
            throw Self.missing(name)
        }
        return text
    }

    /// A domain name; throws if it is missing.
    mutating func requiredDomainName(_ name: String) throws(ControlError) -> String {
        guard let text = try domainName(name) else { throw Self.missing(name) }
        return text
    }

    /// A node's name or id; `nil` if it is missing.
    mutating func node() throws(ControlError) -> String? {
        try text("node", maximumOctets: Self.maximumNodeOctets)
    }

    /// A node's name or id; throws if it is missing.
    mutating func requiredNode() throws(ControlError) -> String {
        guard let node = try node() else { throw Self.missing("node") }
        return node
    }

    /// A network by its prefix or name; `nil` if it is missing.
    mutating func network(_ name: String) throws(ControlError) -> NetworkReference? {
        guard let text = try text(name, maximumOctets: Self.maximumNetworkOctets) else {
            return nil
        }
        guard let network = NetworkReference(text) else {
            throw .invalid(
                "\(name) is not a network such as 10.0.0.0/24 or 2001:db8::/64, "
                    + "nor the name of one",
                remedy: "correct it; the host bits must be zero")
        }
        return network
    }

    /// The same; throws if it is missing.
    mutating func requiredNetwork(_ name: String) throws(ControlError) -> NetworkReference {
        guard let network = try network(name) else { throw Self.missing(name) }
        return network
    }

    /// An address; `nil` if it is missing.
    mutating func address(_ name: String) throws(ControlError) -> AddressOctets? {
        guard let text = try text(name, maximumOctets: Self.maximumAddressOctets) else {
            return nil
        }
        guard let address = AddressOctets(text) else {
            throw .invalid(
                "\(name) is not an IP address", remedy: "correct that value and try again")
        }
        return address
    }

    /// An address, which has to be in the network; `nil` if it is missing.
    mutating func address(
        _ name: String, in subnet: NetworkReference
    ) throws(ControlError) -> AddressOctets? {
        guard let address = try address(name) else { return nil }
        guard subnet.prefix?.contains(address) ?? true else {
            throw .invalid(
                "\(name) is not in \(subnet.text)", remedy: "correct that value and try again")
        }
        return address
    }

    /// A range of addresses in a network; `nil` if it is missing.
    mutating func range(in subnet: NetworkReference) throws(ControlError) -> AddressBounds? {
        guard var fields = try object("range") else { return nil }
        guard let first = try fields.address("first", in: subnet),
            let last = try fields.address("last", in: subnet)
        else { throw .invalid("range lacks first or last", remedy: "give both") }
        try fields.finish()
        guard first <= last else {
            throw .invalid("range has its last before its first", remedy: "give them in order")
        }
        return AddressBounds(first: first.text, last: last.text)
    }

    /// One of the words that `type` allows; `nil` if it is missing.
    mutating func word<Word: RawRepresentable<String> & CaseIterable>(
        _ name: String, of type: Word.Type
    ) throws(ControlError) -> Word? {
        let longest = 32
        guard let text = try text(name, maximumOctets: longest) else { return nil }
        guard let word = Word(rawValue: text) else {
            let words = type.allCases.map(\.rawValue).joined(separator: ", ")
            throw .invalid("\(name) must be one of \(words)", remedy: "give one of them")
        }
        return word
    }

    /// The parameters that select guests, addresses and records.
    mutating func listFilter() throws(ControlError) -> ListFilter {
        var filter = ListFilter()
        filter.host = try text("host", maximumOctets: ListFilter.maximumOctets)
        filter.network = try network("network")?.text
        filter.vlan = try number("vlan", in: 1...4_094).map { Int($0) }
        filter.tag = try text("tag", maximumOctets: ListFilter.maximumOctets)
        filter.pool = try text("pool", maximumOctets: ListFilter.maximumOctets)
        filter.state = try word("state", of: ListFilter.State.self)
        return filter
    }

    /// The error for a field that is required.
    static func missing(_ name: String) -> ControlError {
        .invalid("\(name) is missing", remedy: "give it")
    }
}
