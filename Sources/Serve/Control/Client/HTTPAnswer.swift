import TerminalText

/// Parses the answer to one HTTP/1.1 request as it is received (RFC 9112): a head, then a body that
/// ends with its length, its last chunk or the connection.
struct HTTPAnswer {
    /// The part of the answer that is expected next.
    ///
    ///     status ──> fields ──┬──> octets ───────────────────────────┬──> complete
    ///       ^─ (1xx) ──┘      ├──> chunkLength ──> chunk ─> chunkEnd │
    ///                         │     ^   └─ (0) ──> trailer ──────────┤
    ///                         │     └─────────────────────┘          │
    ///                         └──> rest ── (the connection ends) ────┘
    private enum State: Equatable {
        case status
        case fields
        case octets(left: Int)
        case chunkLength
        case chunk(left: Int)
        case chunkEnd
        case trailer
        case rest
        case complete
    }

    /// The longest line of the head, of a chunk's length or of the trailer; the agent's are far
    /// shorter.
    static let maximumLineOctets = 16 << 10

    /// The status code; 0 until it was received.
    private(set) var status = 0
    private var state = State.status
    /// The beginning of a line whose end was not received yet.
    private var line: [UInt8] = []
    private var length: Int?
    private var isChunked = false

    /// Whether the whole answer was received.
    var isComplete: Bool { state == .complete }

    var isSuccess: Bool { (200...299).contains(status) }

    /// Parses received octets and returns those that belong to the body.
    mutating func body(in octets: [UInt8]) throws(BrokenExchange) -> [UInt8] {
        var body: [UInt8] = []
        var input = octets[...]
        while !input.isEmpty {
            switch state {
            case .octets(let left):
                let part = input.prefix(left)
                body += part
                input = input.dropFirst(part.count)
                state = part.count == left ? .complete : .octets(left: left - part.count)
            case .chunk(let left):
                let part = input.prefix(left)
                body += part
                input = input.dropFirst(part.count)
                state = part.count == left ? .chunkEnd : .chunk(left: left - part.count)
            case .rest:
                body += input
                input = []
            case .complete:
                return body
            case .status, .fields, .chunkLength, .chunkEnd, .trailer:
                if let line = try nextLine(from: &input) { try read(line) }
            }
        }
        return body
    }

    /// Call this when the connection has ended. Throws if the answer is not complete.
    mutating func end() throws(BrokenExchange) {
        guard state == .rest || state == .complete else {
            throw BrokenExchange("the agent closed the connection before it responded")
        }
        state = .complete
    }

    /// The next line without its end; `nil` until its end was received.
    private mutating func nextLine(
        from input: inout ArraySlice<UInt8>
    ) throws(BrokenExchange) -> String? {
        let end = input.firstIndex(of: UInt8(ascii: "\n"))
        line += input[..<(end ?? input.endIndex)]
        input = end.map { input[($0 + 1)...] } ?? []
        guard line.count <= Self.maximumLineOctets else {
            throw BrokenExchange("a header line of the response is too long")
        }
        guard end != nil else { return nil }
        defer { line = [] }
        if line.last == UInt8(ascii: "\r") { line.removeLast() }
        return String(decoding: line, as: UTF8.self)
    }

    private mutating func read(_ line: String) throws(BrokenExchange) {
        switch state {
        case .status:
            let words = line.split(separator: " ", maxSplits: 2)
            guard words.count > 1, words[0].hasPrefix("HTTP/1."), let code = Int(words[1]),
                (100...999).contains(code)
            else {
                let start = String(line.prefix(64)).printable
                throw BrokenExchange("the program at this socket is not a pipam agent: \(start)")
            }
            status = code
            state = .fields
        case .fields where line.isEmpty: state = stateBehindHead()
        case .fields: try readField(line)
        case .chunkLength:
            let digits = line.prefix { $0 != ";" && $0 != " " }
            guard let count = Int(digits, radix: 16), count >= 0 else {
                throw BrokenExchange("a chunk of the response has no length")
            }
            state = count == 0 ? .trailer : .chunk(left: count)
        case .chunkEnd:
            guard line.isEmpty else {
                throw BrokenExchange("a chunk of the response is longer than its stated length")
            }
            state = .chunkLength
        case .trailer: if line.isEmpty { state = .complete }
        case .octets, .chunk, .rest, .complete: preconditionFailure("no line is due in \(state)")
        }
    }

    private mutating func readField(_ line: String) throws(BrokenExchange) {
        let sides = line.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
        guard sides.count == 2 else { throw BrokenExchange("a header of the response has no name") }
        let value = sides[1].filter { $0 != " " && $0 != "\t" }
        switch sides[0].lowercased() {
        case "content-length":
            guard let count = Int(value), count >= 0 else {
                throw BrokenExchange("the response's Content-Length is not a number")
            }
            length = count
        case "transfer-encoding": isChunked = value.lowercased() == "chunked"
        default: break
        }
    }

    private func stateBehindHead() -> State {
        // After an interim answer the final one follows.
        guard status >= 200 else { return .status }
        if isChunked { return .chunkLength }
        guard status != 204, let length else { return status == 204 ? .complete : .rest }
        return length == 0 ? .complete : .octets(left: length)
    }
}

/// Why an exchange with the agent failed after it had begun.
struct BrokenExchange: Error, Hashable, CustomStringConvertible {
    /// In a few words.
    let reason: String

    init(_ reason: String) {
        self.reason = reason
    }

    var description: String { reason }
}
