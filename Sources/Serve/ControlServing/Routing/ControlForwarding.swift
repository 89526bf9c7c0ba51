package import Control

/// A request that one member forwards to another, as a rule to the leader.
package struct ForwardedRequest: Hashable, Sendable {
    /// "GET" or "POST".
    package let method: String
    /// The path and query of the URL.
    package let target: String
    /// A JSON object, or empty.
    package let body: [UInt8]
    /// Who sent the request to the first member.
    package var author: ControlAuthor?

    package init(
        method: String, target: String, body: [UInt8] = [], author: ControlAuthor? = nil
    ) {
        self.method = method
        self.target = target
        self.body = body
        self.author = author
    }

    package init<Answer>(_ call: ControlCall<Answer>) {
        self.init(method: call.endpoint.method, target: call.target, body: call.body ?? [])
    }

    /// The request as octets, at most `ControlForwarding.maximumOctets`: the length of the method
    /// in one octet, that of the target in two, both texts, and the body. If there is an author, a
    /// zero, the author's length in two octets and the author as JSON come first.
    package func encoded() throws(ControlError) -> [UInt8] {
        guard let author else { return try encodedRequest() }
        let octets = try JSONText.encode(author)
        guard let length = UInt16(exactly: octets.count) else { return try encodedRequest() }
        return [0, UInt8(length >> 8), UInt8(length & 0xFF)] + octets + (try encodedRequest())
    }

    private func encodedRequest() throws(ControlError) -> [UInt8] {
        let method = Array(method.utf8)
        let target = Array(target.utf8)
        guard let methodLength = UInt8(exactly: method.count),
            target.count <= ControlSettings.maximumTargetOctets,
            3 + method.count + target.count + body.count <= ControlForwarding.maximumOctets
        else {
            throw .tooLarge(
                "the request is too long to forward to the leader",
                remedy: "run it on the leader; pipamctl cluster status names it")
        }
        let head = [methodLength, UInt8(target.count >> 8), UInt8(target.count & 0xFF)]
        return head + method + target + body
    }

    /// Decodes the octets that another member sent.
    package init(octets: [UInt8]) throws(ControlError) {
        guard octets.count >= 3, octets.count <= ControlForwarding.maximumOctets else {
            throw ControlForwarding.malformed
        }
        guard octets[0] != 0 else {
            let end = 3 + (Int(octets[1]) << 8 | Int(octets[2]))
            // There may be only one author, and a request has to follow.
            guard end < octets.count, octets[end] != 0 else { throw ControlForwarding.malformed }
            try self.init(octets: Array(octets[end...]))
            author = try JSONText.decode(ControlAuthor.self, from: Array(octets[3..<end]))
            return
        }
        let targetStart = 3 + Int(octets[0])
        let bodyStart = targetStart + (Int(octets[1]) << 8 | Int(octets[2]))
        guard bodyStart <= octets.count,
            let method = String(validating: octets[3..<targetStart], as: UTF8.self),
            let target = String(validating: octets[targetStart..<bodyStart], as: UTF8.self)
        else { throw ControlForwarding.malformed }
        self.init(method: method, target: target, body: Array(octets[bodyStart...]))
    }
}

/// The answer of the other member, the same as on that member's own socket.
package struct ForwardedAnswer: Hashable, Sendable {
    package let status: Int
    /// JSON, or empty.
    package let body: [UInt8]

    package init(status: Int, body: [UInt8]) {
        self.status = status
        self.body = body
    }

    package init(_ error: ControlError) {
        self.init(status: error.status, body: error.octets)
    }

    /// The body of a successful answer. Throws the other member's error otherwise.
    package func content() throws(ControlError) -> [UInt8] {
        guard (200...299).contains(status) else { throw ControlError(status: status, octets: body) }
        return body
    }

    /// The answer as octets, at most `ControlForwarding.maximumOctets`: the status in two octets,
    /// and the body. A longer answer is replaced by an error.
    package func encoded() -> [UInt8] {
        guard (100...599).contains(status), body.count + 2 <= ControlForwarding.maximumOctets else {
            return Self(ControlForwarding.tooLong).encoded()
        }
        return [UInt8(status >> 8), UInt8(status & 0xFF)] + body
    }

    /// Decodes the octets that another member sent.
    package init(octets: [UInt8]) throws(ControlError) {
        guard octets.count >= 2, octets.count <= ControlForwarding.maximumOctets else {
            throw ControlForwarding.malformed
        }
        let status = Int(octets[0]) << 8 | Int(octets[1])
        guard (100...599).contains(status) else { throw ControlForwarding.malformed }
        self.init(status: status, body: Array(octets[2...]))
    }
}

/// Answers requests that other members forwarded.
package enum ControlForwarding {
    /// The longest request or answer.
    package static let maximumOctets = 1 << 20

    /// Whether this task answers another member's request. Such a request is not forwarded again,
    /// or two members that each take the other for the leader would send it back and forth.
    @TaskLocal package static var isUnderWay = false

    /// The answer of the API, which may be an error. Only operations that concern the whole cluster
    /// are answered: those that concern one node (joining, leaving, its file) must be sent to that
    /// node.
    package static func answer(
        to request: ForwardedRequest, by router: Router,
        settings: ControlSettings = ControlSettings()
    ) async -> ForwardedAnswer {
        await $isUnderWay.withValue(true) {
            await ControlAuthor.$current.withValue(request.author) {
                do throws(ControlError) {
                    return try await reply(to: request, by: router, settings)
                } catch {
                    return ForwardedAnswer(error)
                }
            }
        }
    }

    /// Answers an encoded request of another member, in the encoded form.
    package static func answer(to octets: [UInt8], by router: Router) async -> [UInt8] {
        do {
            return await answer(to: try ForwardedRequest(octets: octets), by: router).encoded()
        } catch {
            return ForwardedAnswer(error).encoded()
        }
    }

    private static func reply(
        to request: ForwardedRequest, by router: Router, _ settings: ControlSettings
    ) async throws(ControlError) -> ForwardedAnswer {
        let (route, path, query) = try router.route(request.method, request.target)
        guard route.endpoint.membersMayAsk else {
            throw .notPermitted(
                "\(route.endpoint.path) cannot be forwarded to another host",
                remedy: "send the request directly to the host that is to carry it out")
        }
        let fields = try RequestFields(path: path, query: query, body: request.body, for: route)
        switch try await router.reply(by: route, to: fields, within: settings) {
        case .json(let octets, let status): return ForwardedAnswer(status: status, body: octets)
        case .text(let text, _): return ForwardedAnswer(status: 200, body: Array(text.utf8))
        case .events: preconditionFailure("events cannot be forwarded")
        }
    }

    static let malformed = ControlError.broken(
        "the other member's answer cannot be read",
        remedy: "run the same version on all members")
    fileprivate static let tooLong = ControlError.unavailable(
        "the answer is longer than \(maximumOctets) bytes",
        remedy: "run it on the leader; pipamctl cluster status names it")
}
