import Testing

@testable import Control

/// How the client reads what comes over the socket.
@Suite struct HTTPAnswerTests {
    private static let chunked = """
        HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n\
        3\r\nabc\r\nA;x=y\r\n0123456789\r\n0\r\nTrailer: a\r\n\r\n
        """
    private static let sized = "HTTP/1.1 404 Not Found\r\ncontent-length:  5\r\n\r\nwrong"
    private static let open = "HTTP/1.0 200 OK\nServer: x\n\nuntil the end"

    @Test(arguments: [
        (chunked, 200, "abc0123456789", true), (sized, 404, "wrong", true),
        (open, 200, "until the end", false),
        ("HTTP/1.1 204 No Content\r\n\r\n", 204, "", true),
        ("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n", 200, "", true),
    ])
    func anAnswerIsReadWhereverItIsCut(
        text: String, status: Int, body: String, endsByItself: Bool
    ) throws {
        let octets = Array(text.utf8)
        for cut in 0...octets.count {
            var answer = HTTPAnswer()
            var read = try answer.body(in: Array(octets[..<cut]))
            #expect(!answer.isComplete || endsByItself && cut == octets.count)
            read += try answer.body(in: Array(octets[cut...]))
            #expect(answer.status == status && String(decoding: read, as: UTF8.self) == body)
            #expect(answer.isComplete == endsByItself)
            try answer.end()
            #expect(answer.isComplete)
        }
    }

    @Test(arguments: [chunked, sized])
    func whatBreaksOffIsNoAnswer(text: String) throws {
        for cut in 0..<text.utf8.count {
            var answer = HTTPAnswer()
            _ = try answer.body(in: Array(text.utf8.prefix(cut)))
            #expect(throws: BrokenExchange.self, "\(cut)") { try answer.end() }
        }
    }

    @Test(arguments: [
        "SSH-2.0-OpenSSH\r\n", "HTTP/1.1 OK\r\n", "HTTP/1.1 20 OK\r\n",
        "HTTP/1.1 200 OK\r\nno field\r\n", "HTTP/1.1 200 OK\r\nContent-Length: -1\r\n",
        "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nx\r\n",
        "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n-1\r\n",
        "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nab\r\n",
        String(repeating: "x", count: HTTPAnswer.maximumLineOctets + 1),
    ])
    func whatIsNoHTTPIsRefused(text: String) {
        var answer = HTTPAnswer()
        #expect(throws: BrokenExchange.self) { try answer.body(in: Array(text.utf8)) }
    }
}
