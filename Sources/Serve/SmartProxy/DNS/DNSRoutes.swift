import Inventory

extension ProxyRoute {
    static let dns = [
        ProxyRoute("POST", "/dns", makeRecord),
        ProxyRoute("POST", "/dns/", makeRecord),
        ProxyRoute("DELETE", "/dns/{value}", removeRecords),
        ProxyRoute("DELETE", "/dns/{value}/", removeRecords),
        ProxyRoute("DELETE", "/dns/{value}/{type}", removeRecords),
    ]

    private static let makeRecord: Handler = { call throws(ProxyFailure) in
        let name = call.field("fqdn") ?? ""
        let value = call.field("value") ?? ""
        let type = call.field("type") ?? ""
        guard !name.isEmpty, !value.isEmpty, !type.isEmpty else {
            throw ProxyFailure(400, "'create' requires fqdn, value, and type parameters")
        }
        let record = try HostRecord(name: name, value: value, type: type)
        do throws(ProvisioningError) {
            try await call.service.make(record, for: call.requester)
        } catch {
            guard error.failure.status == 409 else { throw error.failure }
            if case .pointer = record { throw ProxyFailure(409, "'\(value)' is already in use") }
            // The blank before the quote is that of Foreman's own Smart Proxy.
            throw ProxyFailure(409, "'\(name) 'is already in use")
        }
        return .done
    }

    private static let removeRecords: Handler = { call throws(ProxyFailure) in
        let value = call["value"]
        let isReverse = HostRecord.isReverse(value)
        let type = call.path["type"] ?? (isReverse ? "PTR" : "A")
        guard let kind = HostRecord.Kind(rawValue: type) else {
            throw ProxyFailure(400, "unrecognized 'type' parameter: \(type)")
        }
        let subject: HostRecord.Subject =
            kind == .ptr
            ? .address(try HostRecord.address(ofReverse: value))
            : .name(try HostRecord.name(value, isService: kind == .srv))
        do throws(ProvisioningError) {
            try await call.service.remove(kind, of: subject, for: call.requester)
        } catch {
            throw error.failure
        }
        return .done
    }
}

// MARK: - Reading records

extension HostRecord {
    /// The record that a form describes.
    init(name: String, value: String, type: String) throws(ProxyFailure) {
        let wanted = type.asciiLowercased
        guard let kind = Kind.allCases.first(where: { $0.rawValue.lowercased() == wanted }) else {
            throw ProxyFailure(400, "unrecognized 'type' parameter: \(type)")
        }
        let owner = try Self.name(name, isService: kind == .srv)
        switch kind {
        case .a:
            guard let address = IPv4Address(value) else { throw Self.noAddress(value) }
            self = .address(owner, .v4(address))
        case .aaaa:
            guard let address = IPv6Address(value) else { throw Self.noAddress(value) }
            self = .address(owner, .v6(address))
        case .cname: self = .alias(owner, target: try Self.name(value))
        case .ptr: self = .pointer(try Self.address(ofReverse: value), owner)
        case .srv: self = try Self.service(owner, value)
        }
    }

    private static func noAddress(_ value: String) -> ProxyFailure {
        ProxyFailure(400, "invalid address: \(value)")
    }

    /// Whether a name is in the reverse tree.
    static func isReverse(_ value: String) -> Bool {
        let value = value.asciiLowercased
        return value.hasSuffix(".in-addr.arpa") || value.hasSuffix(".ip6.arpa")
    }

    /// The address that a reverse name stands for; the name must be complete.
    static func address(ofReverse value: String) throws(ProxyFailure) -> IPAddress {
        guard isReverse(value), let name = DomainName(value),
            let address = IPAddress(reverseLabels: name)
        else { throw ProxyFailure(400, "Invalid reverse DNS \(value)") }
        return address
    }

    /// Parses a DNS name of letters, digits and hyphens, in which no label starts with a hyphen.
    /// `isService` also allows underscores, for SRV records.
    static func name(_ text: String, isService: Bool = false) throws(ProxyFailure) -> DomainName {
        let labels = (text.hasSuffix(".") ? text.dropLast() : text[...])
            .split(separator: ".", omittingEmptySubsequences: false)
        let isSound = labels.allSatisfy { label in
            !label.isEmpty && label.first != "-"
                && label.utf8.allSatisfy { octet in
                    octet.isLetterOrDigit || octet == UInt8(ascii: "-")
                        || isService && octet == UInt8(ascii: "_")
                }
        }
        guard isSound, let name = DomainName(text) else {
            throw ProxyFailure(400, "Invalid DNS name \(text)")
        }
        return name
    }

    /// Parses an SRV value: "priority weight port target".
    private static func service(
        _ owner: DomainName, _ value: String
    ) throws(ProxyFailure) -> HostRecord {
        let words = value.split(separator: " ")
        guard words.count == 4, let priority = UInt16(words[0]), let weight = UInt16(words[1]),
            let port = UInt16(words[2]), port > 0, let target = try? name(String(words[3]))
        else { throw ProxyFailure(400, "Invalid DNS SRV value \(value)") }
        return .service(owner, priority: priority, weight: weight, port: port, target: target)
    }
}

extension IPAddress {
    /// The address that a complete reverse name stands for.
    fileprivate init?(reverseLabels name: DomainName) {
        let labels = name.labels.dropLast(2).reversed().map { String(decoding: $0, as: UTF8.self) }
        switch labels.count {
        case 4: self.init(labels.joined(separator: "."))
        case 32:
            let nibbles = labels.compactMap { $0.utf8.count == 1 ? UInt8($0, radix: 16) : nil }
            guard nibbles.count == 32 else { return nil }
            self.init(
                octets: stride(from: 0, to: 32, by: 2).map { nibbles[$0] << 4 | nibbles[$0 + 1] })
        default: return nil
        }
    }
}
