import Control
import OpenSSL
import Synchronization
import Threads

/// The unused one-time login links to this host's web page. Only their digests are kept, and only
/// in memory.
package final class WebLinks: Sendable {
    private struct Link {
        let digest: [UInt8]
        let user: String
        let end: ContinuousClock.Instant
    }

    private static let lifeSeconds: UInt64 = 600
    /// How many links are kept; one more evicts the oldest.
    private static let limit = 32

    /// Returns the URL of this host's web page; `nil` while it is off.
    let page: @Sendable () -> String?
    private let links = Mutex<[Link]>([])

    /// Creates an empty set of login links.
    /// - Parameter page: the page's URL, with the slash at the end. The host's address may change.
    package init(page: @escaping @Sendable () -> String?) {
        self.page = page
    }

    /// Makes a link; `nil` while the page is off.
    func make(for user: String) -> LinkAnswer? {
        guard let page = page() else { return nil }
        let code = RandomOctets.text(24)
        let link = Link(
            digest: SHA256Digest.of(Array(code.utf8)), user: user,
            end: .now + .seconds(Self.lifeSeconds))
        links.withLock { $0 = $0.suffix(Self.limit - 1) + [link] }
        // In the fragment, which neither servers nor programs that preview links get to see.
        return LinkAnswer(
            url: "\(page)#link=\(code)", expiresAt: WallClock.nowSeconds() + Self.lifeSeconds)
    }

    func redeem(_ code: String) -> String? {
        let digest = SHA256Digest.of(Array(code.utf8))
        return links.withLock { links in
            links.removeAll { $0.end <= .now }
            return links.firstIndex { $0.digest == digest }.map { links.remove(at: $0).user }
        }
    }
}
