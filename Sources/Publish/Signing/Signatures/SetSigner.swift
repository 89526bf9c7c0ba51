import Inventory
import OpenSSL
import Records
import Zones

/// Signs sets, and checks whether their present signatures are still right.
struct SetSigner: Sendable {
    let ring: KeyRing

    /// How far a signature's inception is backdated, since resolvers' clocks may be slow.
    static let leadSeconds: UInt64 = 3_600

    /// How long before its end a signature is renewed. At most three quarters of its life, or a
    /// policy could have everything renewed all the time.
    var refreshSeconds: UInt64 {
        min(UInt64(ring.policy.refreshSeconds), UInt64(ring.policy.signatureSeconds) / 4 * 3)
    }

    /// The set with new signatures. They expire at different times, by up to a tenth of their life,
    /// so that not all have to be renewed at once; those of one name expire together.
    func signed(_ set: RecordSet, atSeconds seconds: UInt64) throws(SigningError) -> RecordSet {
        let expiration = expirationSeconds(of: set.key.owner, atSeconds: seconds)
        var signatures: [[UInt8]] = []
        for signer in ring.signers(of: set.key.type) {
            let record = SignatureRecord(
                of: set,
                inception: UInt32(truncatingIfNeeded: seconds - min(seconds, Self.leadSeconds)),
                expiration: UInt32(truncatingIfNeeded: expiration), tag: signer.key.tag,
                algorithm: signer.key.algorithm, signer: ring.apex)
            do {
                signatures.append(record.prefix + (try signer.pair.sign(record.input(for: set))))
            } catch {
                throw .openSSL(error)
            }
        }
        return set.signed(with: signatures)
    }

    /// Signs many sets, in parallel if that is worth it, and returns them in their order.
    func signed(
        _ sets: [RecordSet], atSeconds seconds: UInt64
    ) throws(SigningError) -> [RecordSet] {
        let outcomes = ParallelWork.map(sets) { set in
            Result { () throws(SigningError) in try signed(set, atSeconds: seconds) }
        }
        return try outcomes.map { outcome throws(SigningError) in try outcome.get() }
    }

    /// When a signature that is made now expires.
    func expirationSeconds(of owner: DomainName, atSeconds seconds: UInt64) -> UInt64 {
        let life = UInt64(ring.policy.signatureSeconds)
        // FNV-1a: any hash will do that is the same everywhere.
        let hash = owner.wire.reduce(UInt64(0xCBF2_9CE4_8422_2325)) {
            ($0 ^ UInt64($1)) &* 0x0000_0100_0000_01B3
        }
        let jitter = (hash ^ hash >> 32) % (life / 10 + 1)
        return seconds + life - jitter
    }

    /// The set is signed by exactly those keys that should.
    func isSignedRight(_ set: RecordSet) -> Bool {
        let signers = ring.signers(of: set.key.type)
        guard set.signatures.count == signers.count else { return false }
        return signers.allSatisfy { signer in
            set.signatures.contains { SignatureHead($0)?.tag == signer.key.tag }
        }
    }

    /// Whether exactly the right keys signed the set, and not with a clock that was far ahead.
    func isSignedRight(_ set: RecordSet, atSeconds seconds: UInt64) -> Bool {
        let made = Self.madeSeconds(of: set, atSeconds: seconds) ?? 0
        return isSignedRight(set) && made <= seconds + Self.leadSeconds / 2
    }

    /// When the first signature of a set expires; `nil` if it has none.
    static func expirationSeconds(of set: RecordSet, atSeconds seconds: UInt64) -> UInt64? {
        set.signatures.lazy.compactMap(SignatureHead.init)
            .map { Self.seconds($0.expiration, near: seconds) }.min()
    }

    /// When the latest signature of a set was made; `nil` if it has none.
    static func madeSeconds(of set: RecordSet, atSeconds seconds: UInt64) -> UInt64? {
        set.signatures.lazy.compactMap(SignatureHead.init)
            .map { Self.seconds($0.inception, near: seconds) + leadSeconds }.max()
    }

    /// Expands a 32-bit RRSIG timestamp to the full time nearest to `seconds` (RFC 4034 section
    /// 3.1.5).
    static func seconds(_ time: UInt32, near seconds: UInt64) -> UInt64 {
        let distance = Int32(bitPattern: time &- UInt32(truncatingIfNeeded: seconds))
        let exact = Int64(seconds) + Int64(distance)
        return UInt64(max(exact, 0))
    }

    /// The set has the right signatures, and none is due to be renewed.
    func isFine(_ set: RecordSet, atSeconds seconds: UInt64) -> Bool {
        guard isSignedRight(set, atSeconds: seconds),
            let expiration = Self.expirationSeconds(of: set, atSeconds: seconds)
        else { return false }
        return !DueIndex.isDue(expiration, refreshSeconds: refreshSeconds, atSeconds: seconds)
    }
}
