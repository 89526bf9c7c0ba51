import Glibc
import Synchronization

/// Keeps the last requests for Foreman's page, and counts requests for the metrics.
package final class RequestLog: Sendable {
    /// The metric labels by which requests are counted: module and HTTP status.
    package struct Kind: Hashable, Sendable, Comparable {
        /// The Smart Proxy module that was requested, or "root" for paths outside any module.
        package let module: String
        package let status: Int

        package static func < (left: Self, right: Self) -> Bool {
            (left.module, left.status) < (right.module, right.status)
        }
    }

    private struct Entry {
        let seconds: Double
        let status: Int
        let text: String
        /// The start of the `X-Request-Id` header.
        let request: String?
    }

    private struct State {
        var entries: [Entry] = []
        var counts: [Kind: UInt64] = [:]
    }

    /// The most requests that are kept.
    private static let size = 2_000
    private let state = Mutex(State())

    package init() {}

    /// How many requests there were since the agent's start.
    package var counts: [Kind: UInt64] { state.withLock { $0.counts } }

    /// Records and counts a request. `request` is its ID from `X-Request-Id`.
    func recordRequest(_ text: String, module: ProxyModule?, status: Int, request: String?) {
        var now = timespec()
        clock_gettime(CLOCK_REALTIME, &now)
        let seconds = Double(now.tv_sec) + Double(now.tv_nsec / 1_000_000) / 1_000
        let entry = Entry(seconds: seconds, status: status, text: text, request: request)
        state.withLock { state in
            // Removes half of them at once, so that not every new entry moves the others.
            if state.entries.count >= Self.size { state.entries.removeFirst(Self.size / 2) }
            state.entries.append(entry)
            state.counts[Kind(module: module?.rawValue ?? "root", status: status), default: 0] += 1
        }
    }

    /// The requests since a Unix time, in the format of the Smart Proxy's `GET /logs`.
    func answer(sinceSeconds since: Double) -> ProxyJSON {
        let entries = state.withLock { $0.entries }.filter { $0.seconds >= since }
        return .members([
            "info": .members([
                "size": .integer(Self.size), "tail_size": .integer(Self.size / 2), "level": .null,
                "level_tail": .integer(3), "failed_modules": .object([]),
            ]),
            "logs": .list(
                entries.map { entry in
                    .members([
                        "timestamp": .real(entry.seconds),
                        "level": .text(
                            entry.status >= 500 ? "ERROR" : entry.status >= 400 ? "WARN" : "INFO"),
                        "message": .text(entry.text), "request_id": entry.request.map { .text($0) },
                    ])
                }),
        ])
    }
}
