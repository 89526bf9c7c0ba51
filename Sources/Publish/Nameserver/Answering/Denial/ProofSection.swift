import DNSWire

/// Collects the NSEC or NSEC3 records that prove non-existence, and writes them into the authority
/// section once the answer section is complete (RFC 4035 section 3.1.3, RFC 5155 section 7.2). A
/// record that several proofs need is written once.
struct ProofSection: ~Copyable {
    /// The most proof records in one answer: enough for one per wildcard in a CNAME chain, and
    /// three for the final name.
    private static let capacity = 24

    /// A node whose NSEC or NSEC3 record is needed.
    private struct Proof: BitwiseCopyable {
        let node: NodeView
        /// How many labels of the node's name below the apex are already in the answer.
        let sharedLabels: Int
        /// The offset of that shared suffix in the answer, for a compression pointer.
        let offset: Int
    }

    /// The name that a proof is about: its zone and its offset in the answer.
    struct Subject: BitwiseCopyable {
        /// The number of the zone that is authoritative.
        let zone: Int
        /// Where the name begins.
        let offset: Int
    }

    private var proofs = InlineArray<24, Proof?>(repeating: nil)
    private var count = 0
    private var hash = NameHash()
    private var wildcard = LookupName()

    /// Starts a new answer.
    mutating func reset() {
        count = 0
    }

    var isEmpty: Bool { count == 0 }

    /// Proves that the name of a node exists, but not the type.
    mutating func addNode(
        _ node: NodeView, _ name: borrowing LookupName, labels: Int, _ subject: Subject,
        _ table: TableView, _ writer: borrowing AnswerWriter
    ) {
        switch table.zones[subject.zone].denial {
        case .none: break
        case .nsec: add(node, name, subject, table, writer)
        case .nsec3: addHash(name, labels: labels, subject, table, writer)
        }
    }

    /// Proves that the name exists without records, as others lie below it.
    mutating func addEmpty(
        _ name: borrowing LookupName, _ subject: Subject, _ table: TableView,
        _ writer: borrowing AnswerWriter
    ) {
        switch table.zones[subject.zone].denial {
        case .none: break
        case .nsec: addCovering(name, name, subject, table, writer)
        case .nsec3: addHash(name, labels: name.labels, subject, table, writer)
        }
    }

    /// Proves that a wildcard stands for the name, since no closer match exists (RFC 4035 section
    /// 3.1.3.3, RFC 5155 section 7.2.6).
    mutating func addWildcard(
        encloserLabels: Int, _ name: borrowing LookupName, _ subject: Subject, _ table: TableView,
        _ writer: borrowing AnswerWriter
    ) {
        switch table.zones[subject.zone].denial {
        case .none: break
        case .nsec: addCovering(name, name, subject, table, writer)
        case .nsec3:
            addCoveringHash(name, labels: encloserLabels + 1, subject, table, writer)
        }
    }

    /// Proves that no closer match than the wildcard exists, and that the wildcard lacks the
    /// queried type (RFC 4035 section 3.1.3.4, RFC 5155 section 7.2.5).
    mutating func addWildcardNode(
        _ node: NodeView, encloserLabels: Int, _ name: borrowing LookupName, _ subject: Subject,
        _ table: TableView, _ writer: borrowing AnswerWriter
    ) {
        switch table.zones[subject.zone].denial {
        case .none: break
        case .nsec:
            add(node, name, subject, table, writer)
            addCovering(name, name, subject, table, writer)
        case .nsec3: addAbsence(name, encloserLabels: encloserLabels, subject, table, writer)
        }
    }

    /// Proves that neither the name nor a wildcard for it exists, or that the wildcard is an empty
    /// non-terminal (RFC 4035 section 3.1.3.2, RFC 5155 section 7.2.2).
    mutating func addMissing(
        encloserLabels: Int, _ name: borrowing LookupName, _ subject: Subject, _ table: TableView,
        _ writer: borrowing AnswerWriter
    ) {
        switch table.zones[subject.zone].denial {
        case .none: break
        case .nsec:
            addCovering(name, name, subject, table, writer)
            wildcard.load(name, labels: encloserLabels)
            // If the name has no room for an asterisk, there is no wildcard to deny.
            guard wildcard.prependAsterisk() else { return }
            addCoveringWildcard(name, subject, table, writer)
        case .nsec3: addAbsence(name, encloserLabels: encloserLabels, subject, table, writer)
        }
    }
}

// MARK: - Hashes

extension ProofSection {
    /// Adds the NSEC3 record that matches a name. If there is none, as for a delegation under
    /// opt-out, adds a closest encloser proof instead (RFC 5155 section 7.2.7).
    private mutating func addHash(
        _ name: borrowing LookupName, labels: Int, _ subject: Subject, _ table: TableView,
        _ writer: borrowing AnswerWriter
    ) {
        hash.compute(name, labels: labels)
        guard let found = table.hash(notBehind: hash, in: table.zones[subject.zone]) else { return }
        guard !found.isEqual else { return add(found.node, name, subject, table, writer) }
        _ = addEncloser(name, encloserLabels: labels - 1, subject, table, writer)
    }

    /// Proves that neither a name nor a wildcard for it exists, or which types the wildcard has.
    private mutating func addAbsence(
        _ name: borrowing LookupName, encloserLabels: Int, _ subject: Subject,
        _ table: TableView, _ writer: borrowing AnswerWriter
    ) {
        let labels = addEncloser(name, encloserLabels: encloserLabels, subject, table, writer)
        wildcard.load(name, labels: labels)
        guard wildcard.prependAsterisk() else { return }
        hash.compute(wildcard, labels: wildcard.labels)
        guard let found = table.hash(notBehind: hash, in: table.zones[subject.zone]) else { return }
        add(found.node, name, subject, table, writer)
    }

    /// Adds the NSEC3 records of a closest encloser proof: one that matches the closest provable
    /// encloser, and one that covers the next closer name. Returns the encloser's number of labels
    /// (RFC 5155 section 7.2.1).
    private mutating func addEncloser(
        _ name: borrowing LookupName, encloserLabels: Int, _ subject: Subject,
        _ table: TableView, _ writer: borrowing AnswerWriter
    ) -> Int {
        let zone = table.zones[subject.zone]
        var labels = max(encloserLabels, zone.apexLabels)
        while true {
            hash.compute(name, labels: labels)
            guard let found = table.hash(notBehind: hash, in: zone) else { return labels }
            if found.isEqual {
                add(found.node, name, subject, table, writer)
                break
            }
            guard labels > zone.apexLabels else { break }
            labels -= 1
        }
        if labels < name.labels {
            addCoveringHash(name, labels: labels + 1, subject, table, writer)
        }
        return labels
    }

    private mutating func addCoveringHash(
        _ name: borrowing LookupName, labels: Int, _ subject: Subject, _ table: TableView,
        _ writer: borrowing AnswerWriter
    ) {
        hash.compute(name, labels: labels)
        guard let found = table.hash(notBehind: hash, in: table.zones[subject.zone]) else { return }
        add(found.node, name, subject, table, writer)
    }
}

// MARK: - Records

extension ProofSection {
    /// Adds the NSEC record that covers a name without one.
    private mutating func addCovering(
        _ covered: borrowing LookupName, _ name: borrowing LookupName, _ subject: Subject,
        _ table: TableView, _ writer: borrowing AnswerWriter
    ) {
        guard let node = table.predecessor(of: covered, in: table.zones[subject.zone]) else {
            return
        }
        add(node, name, subject, table, writer)
    }

    private mutating func addCoveringWildcard(
        _ name: borrowing LookupName, _ subject: Subject, _ table: TableView,
        _ writer: borrowing AnswerWriter
    ) {
        guard let node = table.predecessor(of: wildcard, in: table.zones[subject.zone]) else {
            return
        }
        add(node, name, subject, table, writer)
    }

    /// Queues a node's NSEC or NSEC3 record for `write`, unless it is queued already.
    private mutating func add(
        _ node: NodeView, _ name: borrowing LookupName, _ subject: Subject, _ table: TableView,
        _ writer: borrowing AnswerWriter
    ) {
        for index in 0..<count where proofs[index]?.node.base == node.base { return }
        guard count < Self.capacity else { return }
        let zone = table.zones + subject.zone
        let shared = zone.pointee.sharedLabels(name, node)
        let suffix = name.ancestors[zone.pointee.apexLabels + shared].wireOctets
        let offset = writer.offset(
            ofSuffix: suffix, ofNameAt: subject.offset, octets: name.wireOctets)
        proofs[count] = Proof(node: node, sharedLabels: shared, offset: offset)
        count += 1
    }

    /// Writes the gathered records; `false` if they do not fit.
    mutating func write(_ table: TableView, to writer: inout AnswerWriter) -> Bool {
        defer { count = 0 }
        for index in 0..<count {
            guard let proof = proofs[index] else { continue }
            let zone = table.zones + proof.node.zone
            let type = zone.pointee.denial == .nsec3 ? TypeNumber.nsec3 : TypeNumber.nsec
            guard let set = proof.node.set(of: type) else { continue }
            let fits = writer.append(
                set, of: proof.node, sharing: proof.sharedLabels, at: proof.offset, signedBy: zone)
            guard fits else { return false }
        }
        return true
    }
}

extension ZoneView {
    /// How many labels below the apex a name has in common with a node.
    fileprivate func sharedLabels(_ name: borrowing LookupName, _ node: NodeView) -> Int {
        let key = name.key + apexKeyOctets
        var labels = 0
        for offset in 0..<min(name.keyOctets - apexKeyOctets, node.keyOctets) {
            let octet = key[offset]
            guard octet == node.key.load(fromByteOffset: offset, as: UInt8.self) else { break }
            if octet == 0 { labels += 1 }
        }
        return labels
    }
}
