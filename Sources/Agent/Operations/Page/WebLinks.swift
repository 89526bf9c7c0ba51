package import Control
import ControlServing
import OpenSSL
import Synchronization
import Threads

/// The links to this host's page that were made and not used yet. Only their digests are kept, and
/// only in memory.
package final class WebLinks: Sendable {
    private struct Link {
        let digest: [UInt8]
        let user: String
        let end: ContinuousClock.Instant
    }

    private static let lifeSeconds: UInt64 = 600
    /// The oldest link gives way to one more.
    private static let limit = 32

    private let page: @Sendable () -> String
    private let links = Mutex<[Link]>([])

    /// - `page`: the page's URL, with the slash at the end. The host's address may change.
    package init(page: @escaping @Sendable () -> String) {
        self.page = page
    }

    fileprivate func make(for user: String) -> LinkAnswer {
        let code = RandomOctets.text(24)
        let link = Link(
            digest: SHA256Digest.of(Array(code.utf8)), user: user,
            end: .now + .seconds(Self.lifeSeconds))
        links.withLock { $0 = $0.suffix(Self.limit - 1) + [link] }
        // In the fragment, which neither servers nor programs that preview links get to see.
        return LinkAnswer(
            url: "\(page())#link=\(code)", expiresAt: WallClock.nowSeconds() + Self.lifeSeconds)
    }

    fileprivate func redeem(_ code: String) -> String? {
        let digest = SHA256Digest.of(Array(code.utf8))
        return links.withLock { links in
            links.removeAll { $0.end <= .now }
            return links.firstIndex { $0.digest == digest }.map { links.remove(at: $0).user }
        }
    }
}

extension AgentControl {
    /// A link to the page for the user who asks on the socket.
    package func makeLink() async throws(ControlError) -> LinkAnswer {
        guard let webLinks else {
            throw .conflict(
                "the web page is not enabled on this host", remedy: "run pipamctl setup --web")
        }
        let user = ControlAuthor.current.map { $0.login ?? $0.user }
        return webLinks.make(for: user.map { $0.name.isEmpty ? "\($0.number)" : $0.name } ?? "root")
    }

    /// Uses a link up, and says whose it was.
    package func redeemLink(_ code: String) async throws(ControlError) -> LinkOwner {
        guard let user = webLinks?.redeem(code) else {
            throw .notFound(
                "the link was used or has expired", remedy: "pipamctl web prints a new one")
        }
        return LinkOwner(user: user)
    }
}
