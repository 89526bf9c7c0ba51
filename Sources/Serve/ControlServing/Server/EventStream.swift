import Control
import HTTPServer

/// Sends events as lines of JSON, no faster than the client reads them.
struct EventStream: Sendable {
    /// The most events that are sent at once.
    private static let batch: UInt64 = 64

    let query: EventQuery
    let events: EventBuffer
    /// The request's slot in its user's concurrency limit, held until the stream ends.
    let place: RequestShares.Place

    /// The answer. Throws if the first event is not kept any more. If later ones are lost, the
    /// stream ends with a line that contains the error.
    func response() throws(ControlError) -> ServedResponse {
        let first = query.from ?? (query.isOnlyNew ? events.nextIndex : 0)
        _ = try events.events(from: first, limit: 1)
        // Otherwise a client that left would count as a reader until the next event.
        return ServedResponse(type: "application/x-ndjson", endsWithClient: query.follows) {
            writer in
            do throws(ControlError) {
                try await write(from: first, to: &writer)
            } catch {
                try await writer.write(error.octets)
            }
        }
    }

    @concurrent private func write(from first: UInt64, to writer: inout ServedResponse.BodyWriter)
        async throws(ControlError)
    {
        var next = first
        var left = query.limit ?? .max
        while left > 0 {
            let count = Int(min(left, Self.batch))
            let found =
                query.follows
                ? try await events.nextEvents(from: next, limit: count)
                : try events.events(from: next, limit: count)
            guard let last = found.last else { return }
            var lines: [UInt8] = []
            for event in found { lines += try JSONText.encode(event) }
            do {
                try await writer.write(lines)
            } catch {
                // The client left.
                return
            }
            next = last.index + 1
            left -= UInt64(found.count)
        }
    }
}
