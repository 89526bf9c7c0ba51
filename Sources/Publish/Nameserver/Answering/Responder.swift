package import DNSWire
package import NameserverOptions

/// Builds the answer to a DNS query from the zones, transport, client address and time that it is
/// given. It uses no clock, lock, allocation or socket. Each worker has its own responder, whose
/// only state is a working buffer, counters and the rate limiter.
package struct Responder: ~Copyable {
    /// The maximum number of aliases that are followed for one answer.
    static let maximumAliases = 8
    /// The ratio of answer size to query size that the rate limiter charges as one answer. Larger
    /// DNSSEC answers are charged as several.
    static let usualAmplification = 5
    /// The longest answer over TCP (RFC 1035 section 4.2.2).
    package static let maximumOctets = 65_535

    private let payloadOctets: Int
    private let usesCookies: Bool
    private let sampleInterval: Int
    private let keepalive: UInt16
    let counters: AnswerCounters
    private let samples: QuerySamples
    let texts: FixedTexts
    let question = QuestionBuffer()
    var name = LookupName()
    var finder = NameFinder()
    var additional = AdditionalSection()
    var redirection = Redirection()
    var proofs = ProofSection()
    var limiter: RateLimiter
    private var queriesToSample: Int
    /// The octets that the caller appends to the next answers, such as a signature. Padding
    /// includes them.
    var trailerOctets = 0

    /// Creates a responder whose UDP answers have at most `payloadOctets`, 512...65,535.
    package init(
        payloadOctets: Int, settings: AnswerSettings = AnswerSettings(),
        counters: AnswerCounters = AnswerCounters()
    ) {
        precondition((Int(EDNS.leastPayloadOctets)...Self.maximumOctets).contains(payloadOctets))
        self.payloadOctets = payloadOctets
        usesCookies = settings.usesCookies
        sampleInterval = settings.sampleInterval
        self.counters = counters
        samples = counters.samples
        keepalive = UInt16(clamping: settings.keepalive.components.seconds * 10)
        texts = FixedTexts(settings)
        var random = SystemRandomNumberGenerator()
        limiter = RateLimiter(
            settings.rateLimit, key: SipHashKey(low: random.next(), high: random.next()))
        queriesToSample = settings.sampleInterval
    }

    /// Answers one message. The answer is put into `buffer`, which must hold `payloadOctets` over
    /// UDP and `maximumOctets` over TCP. Returns its size in octets, or `nil` if there is to be
    /// none. `seconds` is the time since 1970 modulo 2^32.
    package mutating func answer(
        _ message: Span<UInt8>, from snapshot: TableSnapshot, over transport: Transport,
        for client: ClientAddress = .unspecified, at seconds: UInt32 = 0,
        into buffer: UnsafeMutableRawBufferPointer
    ) -> Int? {
        var canonical = question.octets.mutableSpan
        switch QueryReader.read(message, name: &canonical) {
        case .drop:
            counters.countDrop()
            return nil
        case .reject(let query, let code):
            // Options are ignored for an unsupported EDNS version, where their meaning is unknown.
            let options =
                code == .badVersion
                ? ReplyOptions() : options(for: query, snapshot.cookies, transport, client, seconds)
            var writer = writer(for: query, options, message, transport, buffer)
            counters.count(code)
            return writer.finish(code, isAuthoritative: false)
        case .cookieRequest(let query):
            let options = options(for: query, snapshot.cookies, transport, client, seconds)
            var writer = writer(for: query, options, message, transport, buffer)
            counters.count(.noError)
            return writer.finish(.noError, isAuthoritative: false)
        case .query(let query):
            let options = options(for: query, snapshot.cookies, transport, client, seconds)
            var writer = writer(for: query, options, message, transport, buffer)
            var verdict = verdict(query, snapshot.view, transport, &writer)
            var size: Int?
            if transport.isStream || options.isKnown || !limiter.limits(client)
                || isAllowed(
                    client, seconds, options, cost: cost(of: writer, to: query, message.count),
                    &verdict, &writer)
            {
                counters.count(
                    verdict.code, type: query.type, zone: verdict.zone,
                    isTruncated: writer.isTruncated)
                size = writer.finish(
                    verdict.code, isAuthoritative: verdict.isAuthoritative,
                    because: verdict.reason)
            }
            if sampleInterval > 0 {
                sample(query, verdict.code, size, transport, client, seconds)
            }
            return size
        }
    }

    private func writer(
        for query: Query, _ options: ReplyOptions, _ message: Span<UInt8>, _ transport: Transport,
        _ buffer: UnsafeMutableRawBufferPointer
    ) -> AnswerWriter {
        let limit: Int
        switch transport {
        case .tcp, .tls: limit = Self.maximumOctets
        case .udp: limit = min(Int(query.edns?.payloadOctets ?? 512), payloadOctets)
        }
        let reply = query.edns.map {
            EDNS(
                payloadOctets: UInt16(payloadOctets), wantsSignatures: $0.wantsSignatures)
        }
        return AnswerWriter(
            to: query, message: message, buffer: buffer, limitOctets: limit, edns: reply,
            options: options)
    }

    @inline(__always)
    private func options(
        for query: Query, _ secrets: CookieSecrets, _ transport: Transport,
        _ client: ClientAddress, _ seconds: UInt32
    ) -> ReplyOptions {
        var reply = ReplyOptions()
        guard let asked = query.edns?.options else { return reply }
        if let cookie = asked.cookie, usesCookies {
            reply.set(secrets.reply(to: cookie, from: client, at: seconds), to: cookie)
            if reply.isKnown { counters.countKnownClient() }
        }
        if asked.wantsIdentity, !texts.identity.isEmpty { reply.set(identity: texts.identity) }
        // Over UDP there is nothing to keep alive (RFC 7828 section 3.2.2).
        if asked.wantsKeepalive, transport.isStream { reply.set(keepalive: keepalive) }
        // Pad only over TLS, since padding hides nothing in cleartext (RFC 7830 section 6).
        if asked.wantsPadding, transport == .tls { reply.pad(before: trailerOctets) }
        return reply
    }

    private mutating func sample(
        _ query: Query, _ code: ResponseCode, _ size: Int?, _ transport: Transport,
        _ client: ClientAddress, _ seconds: UInt32
    ) {
        queriesToSample -= 1
        guard queriesToSample <= 0 else { return }
        queriesToSample = sampleInterval
        samples.put(
            QuerySamples.Entry(
                seconds: seconds, client: client, transport: transport, type: query.type,
                code: code, sizeOctets: size ?? 0),
            name: question.start, nameOctets: query.nameOctets)
    }
}
