import CSystemCalls
import Control
import Glibc
import Testing
import Threads

/// What the client reports if the program at the socket does not answer as an agent does.
@Suite struct ClientFailureTests {
    /// A socket that listens, and accepts a connection only when it is told to.
    private final class Listener {
        let directory: TemporaryDirectory
        let socket: Int32
        var client: ControlClient { ControlClient(socketPath: directory.path("s")) }

        init() throws {
            directory = try TemporaryDirectory()
            socket = pipam_unix_bind(directory.path("s"))
            try #require(socket >= 0 && listen(socket, 0) == 0)
        }

        deinit { close(socket) }

        /// Sends `text` as the answer to a request for a zone; returns the request and the error.
        func exchange(
            answering text: some StringProtocol, zone: String = "example.com"
        ) async throws -> (request: String, error: String) {
            let answer = Array(text.utf8)
            let socket = socket
            async let request = OwnThread.run("listener") {
                let connection = accept(socket, nil, nil)
                defer { close(connection) }
                var octets = [UInt8](repeating: 0, count: 4_096)
                let count = read(connection, &octets, octets.count)
                send(connection, answer, answer.count, Int32(MSG_NOSIGNAL))
                return String(decoding: octets.prefix(max(0, count)), as: UTF8.self)
            }
            let error = await failure(of: client, zone: zone)
            return (try await request, error)
        }
    }

    @Test(arguments: [
        "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}",
        "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\n\r\n",
    ])
    func anAnswerThatIsCutOffIsAnError(text: String) async throws {
        let listener = try Listener()
        for length in 0..<text.utf8.count {
            let part = String(decoding: text.utf8.prefix(length), as: UTF8.self)
            // After the last chunk the body is whole, and libcurl does without the final line feed.
            if part.hasSuffix("0\r\n\r") { continue }
            #expect(try await !listener.exchange(answering: part).error.isEmpty, "\(length)")
        }
        #expect(try await listener.exchange(answering: text).error.isEmpty)
    }

    @Test(arguments: [
        ("", "the agent closed the connection before it responded"),
        ("HTTP/1.1 200 OK\r\n", "the agent closed the connection before it responded"),
        ("SSH-2.0-OpenSSH\r\n", "the program at this socket is not a pipam agent"),
    ])
    func theErrorNamesTheCause(text: String, cause: String) async throws {
        #expect(try await Listener().exchange(answering: text).error.contains(cause))
    }

    @Test func dotsInThePathReachTheAgent() async throws {
        let request = try await Listener().exchange(answering: "", zone: "..").request
        #expect(request.hasPrefix("GET /v1/zones/.."), "\(request)")
    }

    @Test func aRefusalDuringTheUploadIsRead() async throws {
        let text = [UInt8](repeating: 0x20, count: 2 * ZoneImportRequest.maximumOctets)
        try await RunningServer.with { server in
            do throws(ControlError) {
                _ = try await server.client.octets(of: ZoneAPI.importFile(.init(text: text)))
                Issue.record("the file was accepted")
            } catch {
                guard case .tooLarge = error else { throw error }
            }
        }
    }

    @Test func aSilentAgentTimesOutAndThenIsOverloaded() async throws {
        let listener = try Listener()
        let client = ControlClient(
            socketPath: listener.directory.path("s"), readDeadline: .seconds(1))
        #expect(await failure(of: client).contains("no answer within 1.0 seconds"))
        // The first connection still fills the queue.
        #expect(await failure(of: listener.client).contains("is overloaded"))
    }
}

/// The error of a request for a zone; empty if there is none.
private func failure(of client: ControlClient, zone: String = "example.com") async -> String {
    do {
        _ = try await client.octets(of: ZoneAPI.file(zone))
        return ""
    } catch {
        return "\(error)"
    }
}
