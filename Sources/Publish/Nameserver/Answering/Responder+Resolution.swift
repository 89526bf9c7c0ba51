import DNSWire

// Answers a query from the zones.

extension Responder {
    mutating func verdict(
        _ query: Query, _ table: TableView, _ transport: Transport, _ writer: inout AnswerWriter
    ) -> Verdict {
        // The responder has no TSIG keys, so it rejects signed queries (RFC 8945 section 5.2.1).
        guard query.signatureOffset == nil else { return .refuse(.notAuthorized) }
        switch query.type {
        case RecordTypeNumber.opt, RecordTypeNumber.tsig: return .refuse(.formatError)
        case RecordTypeNumber.tkey: return .refuse(.notImplemented, .notSupported)
        case RecordTypeNumber.axfr, RecordTypeNumber.ixfr: return .refuse(.refused, .prohibited)
        default: break
        }
        guard query.recordClass != 1 else {
            let verdict = resolve(query, table, transport, &writer)
            guard table.isOutdated, writer.isDenial else { return verdict }
            writer.clear()
            return .refuse(.refused, .notAuthoritative)
        }
        guard query.recordClass == FixedTexts.chaos,
            let text = texts.text(for: question.start, type: query.type)
        else { return .refuse(.refused, .notAuthoritative) }
        writer.appendText(text, recordClass: FixedTexts.chaos)
        return Verdict(code: .noError, isAuthoritative: true)
    }

    /// The state of a lookup along a chain of aliases, with the current name's offset in the
    /// answer.
    struct Progress {
        var nameOffset = AnswerWriter.questionOffset
        var aliases = 0
        /// Whether the client set the DO bit, asking for signatures and proofs of non-existence
        /// (RFC 3225).
        var isSecure = false
        /// Hashes of the names that aliases led through, to detect a loop.
        var visited = InlineArray<8, UInt64>(repeating: 0)
    }

    private mutating func resolve(
        _ query: Query, _ table: TableView, _ transport: Transport, _ writer: inout AnswerWriter
    ) -> Verdict {
        name.load(question.start, apex: nil)
        let isSecure = query.edns?.wantsSignatures ?? false
        var progress = Progress(isSecure: isSecure)
        additional.reset(isSecure: isSecure)
        guard isSecure else { return walk(query, &progress, table, transport, &writer) }
        proofs.reset()
        let verdict = walk(query, &progress, table, transport, &writer)
        // If aliases led out of our zones, the proofs are not written yet.
        _ = writeProofs(table, &writer)
        return verdict
    }

    private mutating func walk(
        _ query: Query, _ progress: inout Progress, _ table: TableView, _ transport: Transport,
        _ writer: inout AnswerWriter
    ) -> Verdict {
        var verdict = Verdict(code: .noError, isAuthoritative: true)
        while true {
            switch finder.find(&name, type: query.type, in: table) {
            case .outside:
                if progress.aliases == 0 { return Self.refusal(in: table) }
                return verdict
            case .delegated(let cut, let labels):
                refer(to: cut, labels: labels, progress, table, &writer)
                verdict.addSource(cut)
                verdict.isAuthoritative = progress.aliases > 0
                return verdict
            case .redirected(let node, let labels):
                verdict.addSource(node)
                guard
                    redirect(from: node, labels: labels, query, &progress, table, &writer, &verdict)
                else { return verdict }
            case .empty(let zone):
                proveAbsence(in: zone, progress, table, writer)
                deny(zone, progress, table, &writer)
                verdict.addSource(zone)
                return verdict
            case .missing(let zone):
                proveAbsence(in: zone, progress, table, writer)
                deny(zone, progress, table, &writer)
                verdict.addSource(zone)
                verdict.code = .nameError
                return verdict
            case .node(let node):
                verdict.addSource(node)
                guard Self.isFollowed(node, query.type) else {
                    answer(query, node, progress, table, transport, &writer)
                    return verdict
                }
                guard follow(node, &progress, table, &writer) else { return verdict }
            }
        }
    }

    /// Returns REFUSED for a name outside our zones. Until the cluster's zones are loaded it
    /// returns SERVFAIL, since any name may turn out to be ours.
    private static func refusal(in table: TableView) -> Verdict {
        table.deepestApex < table.highestApex
            ? .refuse(.serverFailure, .notReady) : .refuse(.refused, .notAuthoritative)
    }

    /// Whether the node has a CNAME that must be followed for this query type. Only RRSIG and NSEC
    /// records can exist beside a CNAME (RFC 4035 section 2.5).
    private static func isFollowed(_ node: NodeView, _ type: UInt16) -> Bool {
        guard node.flags.contains(.alias) else { return false }
        switch type {
        case TypeNumber.cname, RecordTypeNumber.any: return false
        case TypeNumber.nsec: return node.set(of: TypeNumber.nsec) == nil
        case TypeNumber.rrsig: return !(node.set(of: TypeNumber.cname)?.isSigned ?? false)
        default: return true
        }
    }

    /// Appends the zone's SOA record to a NODATA or NXDOMAIN answer (RFC 2308 section 2).
    func deny(
        _ zone: Int, _ progress: Progress, _ table: TableView, _ writer: inout AnswerWriter
    ) {
        writer.isDenial = true
        let apex = apexOffset(of: zone, progress, table, writer)
        let fits = writer.appendNegative(
            table.zones + zone, apex: apex, isSigned: progress.isSecure)
        if !fits { writer.truncate() }
    }
}

// MARK: - Places in the answer

extension Responder {
    /// The zone whose signatures follow a set; `nil` if the client wants none.
    @inline(__always)
    static func signer(
        _ zone: Int, _ progress: Progress, _ table: TableView
    ) -> UnsafePointer<ZoneView>? {
        progress.isSecure ? table.zones + zone : nil
    }

    /// Returns the offset of the zone's apex in the answer, for name compression. The apex is a
    /// suffix of the name being looked up.
    @inline(__always)
    func apexOffset(
        of zone: Int, _ progress: Progress, _ table: TableView, _ writer: borrowing AnswerWriter
    ) -> Int {
        suffixOffset(table.zones[zone].apexWireOctets, progress, writer)
    }

    @inline(__always)
    func suffixOffset(
        _ octets: Int, _ progress: Progress, _ writer: borrowing AnswerWriter
    ) -> Int {
        // The query name is uncompressed, but an alias target may end in a compression pointer.
        progress.aliases == 0
            ? AnswerWriter.questionOffset + name.wireOctets - octets
            : writer.offset(
                ofSuffix: octets, ofNameAt: progress.nameOffset, octets: name.wireOctets)
    }
}
