import DNSWire
import Glibc
import NameserverOptions

/// Limits equal answers to one network ("Response Rate Limiting in the Domain Name System",
/// ISC-TN-2012-1). One table of fixed size per worker: a flood of any kind makes nothing grow, and
/// two networks that share an entry of it are only counted less exactly.
struct RateLimiter: ~Copyable {
    /// The rate limiter's decision on one answer.
    enum Judgement: BitwiseCopyable {
        case send
        /// Send it without records: a real client asks again over TCP.
        case slip
        case drop
    }

    /// The token bucket for one kind of answer to one network.
    private struct Account: BitwiseCopyable {
        /// Part of the hash of network and answer, which identifies the bucket; 0 if it is unused.
        var tag: UInt32
        /// When the bucket was last used, in seconds since 1970.
        var second: UInt32
        /// Answers that may still go out; below zero once too many did.
        var credit: Int32
        /// Answers held back since the last that was let through.
        var heldBack: UInt32
    }

    /// The number of token buckets in the table: 2^15, of 16 octets each.
    private static let accounts = 1 << 15
    /// The most seconds of answers that are held against a network: it stays limited for so long
    /// after a flood.
    private static let windowSeconds: Int32 = 15

    private let table: UnsafeMutablePointer<Account>
    private let perSecond: Int32
    private let slip: UInt32
    private let limitsPrivateClients: Bool
    private let key: SipHashKey

    init(_ settings: AnswerSettings.RateLimit, key: SipHashKey) {
        perSecond = Int32(clamping: settings.answersPerSecond)
        slip = UInt32(clamping: settings.slip)
        limitsPrivateClients = settings.limitsPrivateClients
        self.key = key
        let octets = settings.answersPerSecond > 0 ? Self.accounts : 1
        table = .allocate(capacity: octets)
        table.initialize(
            repeating: Account(tag: 0, second: 0, credit: 0, heldBack: 0), count: octets)
    }

    deinit {
        table.deallocate()
    }

    /// Whether answers to this client are limited at all.
    @inline(__always)
    func limits(_ client: ClientAddress) -> Bool {
        perSecond > 0 && (limitsPrivateClients || !client.isPrivate)
    }

    /// Charges an answer to its token bucket, and decides whether to send it. `origin` identifies
    /// the name, wildcard, delegation or zone that the answer comes from, so that queries for
    /// made-up names share a bucket. `cost` is the number of tokens, 1 or more.
    mutating func judge(
        _ client: ClientAddress, origin: UInt, code: ResponseCode, cost: Int32 = 1,
        at seconds: UInt32
    ) -> Judgement {
        var state = TableHash(key: key)
        state.absorb(client.network)
        state.absorb(UInt64(origin))
        let hash = state.finished(tail: UInt64(code.rawValue), count: 18)
        let tag = UInt32(truncatingIfNeeded: hash >> 32) | 1
        let place = self.place(of: tag, home: Int(truncatingIfNeeded: hash) & (Self.accounts - 1))
        var account = table[place]
        if account.tag == tag {
            let elapsed = Int32(clamping: Int(seconds &- account.second))
            let (earned, isMuch) = elapsed.multipliedReportingOverflow(by: perSecond)
            account.credit =
                isMuch ? perSecond : min(perSecond, account.credit + min(earned, 1 << 24))
        } else {
            account = Account(tag: tag, second: seconds, credit: perSecond, heldBack: 0)
        }
        account.second = seconds
        account.credit = max(account.credit - cost, -Self.windowSeconds * perSecond)
        let judgement = judge(&account)
        table[place] = account
        return judgement
    }

    private func judge(_ account: inout Account) -> Judgement {
        guard account.credit < 0 else { return .send }
        account.heldBack &+= 1
        guard slip > 0, account.heldBack >= slip else { return .drop }
        account.heldBack = 0
        return .slip
    }

    /// Returns the index of the bucket to use, `home` or its neighbour: the one with this tag, else
    /// the one that was used less recently.
    private func place(of tag: UInt32, home: Int) -> Int {
        let neighbour = home ^ 1
        if table[home].tag == tag { return home }
        if table[neighbour].tag == tag { return neighbour }
        return table[home].second <= table[neighbour].second ? home : neighbour
    }
}
