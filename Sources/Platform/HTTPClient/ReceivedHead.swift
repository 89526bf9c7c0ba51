/// The status line and headers of an answer, line by line as libcurl hands them over.
struct ReceivedHead {
    /// `nil` before the first status line.
    private(set) var status: Int?
    /// The text after the status code.
    private(set) var reason = ""
    /// The headers of the last answer: a final one replaces interim ones (status 1xx).
    private(set) var headers: [HTTPRequest.Header] = []
    /// Whether the empty line after the headers was received. libcurl takes the end of the
    /// connection for it, and reports an empty body.
    private(set) var isComplete = false
    /// The total length of the header lines so far.
    private var octets = 0

    var isSuccess: Bool { status.map((200...299).contains) == true }

    /// The limit on all header lines of an exchange together, interim answers included.
    static let maximumOctets = 64 << 10

    /// Reads the next line; `false` if there are more headers than allowed.
    mutating func parse(line: UnsafeRawBufferPointer) -> Bool {
        octets += line.count
        guard octets <= Self.maximumOctets else { return false }
        let text = line.trimmed
        if text.starts(with: "HTTP/".utf8) {
            let parts = text.split(separator: 0x20, maxSplits: 2, omittingEmptySubsequences: false)
            status = parts.count > 1 ? Int(parts[1].text) : nil
            reason = parts.count > 2 ? parts[2].trimmed.text : ""
            headers = []
            isComplete = false
        } else if text.isEmpty {
            isComplete = true
        } else if let colon = text.firstIndex(of: 0x3A) {
            headers.append((text[..<colon].trimmed.text, text[(colon + 1)...].trimmed.text))
        }
        return true
    }
}

extension BidirectionalCollection<UInt8> {
    /// Without white space at either end.
    fileprivate var trimmed: SubSequence {
        let isOther = { (octet: UInt8) in octet != 0x20 && !(0x09...0x0D).contains(octet) }
        guard let first = firstIndex(where: isOther), let last = lastIndex(where: isOther) else {
            return self[endIndex...]
        }
        return self[first...last]
    }

    fileprivate var text: String { String(decoding: self, as: UTF8.self) }
}
