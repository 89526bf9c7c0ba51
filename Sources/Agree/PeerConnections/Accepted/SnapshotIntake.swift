import Consensus
import NIOCore
import OpenSSL

/// Passes a snapshot's parts from the event loop, where they arrive, to the task that writes them.
/// While the task is behind, nothing more is read from the connection.
final class SnapshotIntake {
    /// How many octets may wait for the task before reading pauses.
    private static let maximumWaiting = 1024 * 1024

    private let channel: any Channel
    private let frames: AsyncStream<Frame>
    private let arrived: AsyncStream<Frame>.Continuation
    /// How many bytes were received but not yet written.
    private var waiting = 0
    private var isPaused = false

    init(channel: any Channel) {
        self.channel = channel
        (frames, arrived) = AsyncStream.makeStream()
    }

    /// Passes on one part, or the end. Everything but the job runs on the event loop.
    func receive(_ frame: Frame) {
        waiting += frame.content.count
        arrived.yield(frame)
        if frame.kind == .end { arrived.finish() }
        if waiting > Self.maximumWaiting, !isPaused { pause(true) }
    }

    /// Tells the writing task that the connection has ended, so no more parts will come.
    func cut() { arrived.finish() }

    /// The task that stores the snapshot. `conclude` is called on the event loop and says whether
    /// it is stored. `finish` of the sink is called only for a complete snapshot that matches its
    /// descriptor.
    func job(
        _ offer: SnapshotOffer, from replica: ReplicaID, handler: any PeerHandler, log: PeerLog,
        conclude: @escaping @Sendable (Bool) -> Void
    ) -> PeerJob {
        let bound = NIOLoopBound(self, eventLoop: channel.eventLoop)
        let loop = channel.eventLoop
        let frames = frames
        return {
            let reason = await Self.store(offer, frames, from: replica, handler: handler) {
                octets in
                loop.execute { bound.value.taken(octets) }
            }
            if let reason {
                log.logDetail("snapshot not stored: \(reason)", peer: "\(replica)")
            }
            loop.execute { conclude(reason == nil) }
        }
    }

    /// Counts bytes as written, and resumes reading once the backlog is down to half its limit.
    private func taken(_ octets: Int) {
        waiting -= octets
        if isPaused, waiting <= Self.maximumWaiting / 2 { pause(false) }
    }

    private func pause(_ isPaused: Bool) {
        self.isPaused = isPaused
        channel.setOption(.autoRead, value: !isPaused).whenComplete { _ in }
    }

    /// Stores the snapshot. Returns why that failed; `nil` if it did not.
    private static func store(
        _ offer: SnapshotOffer, _ frames: AsyncStream<Frame>, from replica: ReplicaID,
        handler: any PeerHandler, taken: @Sendable (Int) -> Void
    ) async -> String? {
        let sink: any SnapshotSink
        do throws(ConsensusError) {
            sink = try await handler.beginSnapshot(from: replica, descriptor: offer.descriptor)
        } catch {
            return "\(error)"
        }
        do throws(ConsensusError) {
            if let reason = try await fill(sink, offer, frames, taken: taken) {
                await sink.abandon()
                return reason
            }
            try await sink.finish(message: offer.message)
            return nil
        } catch {
            await sink.abandon()
            return "\(error)"
        }
    }

    /// Writes the chunks to the sink. Returns what is wrong with their size or digest, or `nil` if
    /// they match the offer. `taken` gets the size of each written chunk.
    private static func fill(
        _ sink: any SnapshotSink, _ offer: SnapshotOffer, _ frames: AsyncStream<Frame>,
        taken: @Sendable (Int) -> Void
    ) async throws(ConsensusError) -> String? {
        var digest = SHA256Hasher()
        var rest = offer.descriptor.sizeOctets
        for await frame in frames {
            if frame.kind == .end {
                guard rest == 0 else { return "it ended \(rest) bytes early" }
                return digest.finish() == offer.descriptor.sha256 ? nil : "its digest is wrong"
            }
            guard frame.content.count <= rest else { return "it is longer than announced" }
            rest -= UInt64(frame.content.count)
            digest.update(frame.content)
            try await sink.write(frame.content)
            taken(frame.content.count)
        }
        return "it was cut off"
    }
}
