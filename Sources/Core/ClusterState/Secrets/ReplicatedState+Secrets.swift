import Zones

extension ReplicatedState {
    /// How many secrets are kept. One more takes the place of the oldest that nothing is encrypted
    /// with.
    package static let secretLimit = 8

    /// The cluster's secret; `nil` before one was made.
    package var secret: StoredSecret? { secrets.last }

    /// Whether a new secret is due: there is none, no member can decrypt it, or a former member
    /// knows it.
    package var needsSecret: Bool {
        secret.map { $0.isStale || $0.copies.isEmpty } ?? true
    }

    /// The members that secrets are encrypted for: full ones that have reported a key, sorted by
    /// name.
    package var secretReaders: [Member] {
        memberList.filter {
            $0.kind == .full && $0.successor == nil && !$0.sealingKey.isEmpty
        }
    }

    /// Adds a secret, if the latest one is no longer good.
    mutating func keep(_ offer: SecretOffer) -> Outcome {
        let latest = secret?.id ?? 0
        guard needsSecret else { return .refused(.secretGood(id: latest)) }
        guard offer.id == latest + 1 else {
            return .refused(.unknownSecret(id: offer.id))
        }
        var kept = StoredSecret(id: offer.id, madeAtSeconds: clockSeconds)
        for copy in offer.copies where isUsable(copy) { kept.copies[copy.node] = copy }
        guard !kept.copies.isEmpty else {
            return .refused(.unusableSecret(id: offer.id))
        }
        if secrets.count >= Self.secretLimit {
            guard let spare = oldestUnusedSecretIndex else {
                return .refused(.tooMany(.secrets))
            }
            secrets.remove(at: spare)
        }
        secrets.append(kept)
        return .done
    }

    /// The numbers of the secrets that something is encrypted with.
    package var usedSecrets: Set<UInt64> {
        let sealed = zones.signed.values.flatMap(\.keys).map(\.sealedPrivateKey)
        return Set(
            (sealed + updateKeys.values.map(\.sealedSecret)).compactMap(SealedHeader.secretID))
    }

    /// The index in `secrets` of the oldest one that encrypts nothing, never the latest.
    private var oldestUnusedSecretIndex: Int? {
        let used = usedSecrets
        return secrets.indices.dropLast().first { !used.contains(secrets[$0].id) }
    }

    /// Adds copies for members that have none. A member that has one keeps it.
    mutating func share(_ offer: SecretOffer) -> Outcome {
        guard let place = secrets.firstIndex(where: { $0.id == offer.id }) else {
            return .refused(.unknownSecret(id: offer.id))
        }
        for copy in offer.copies where isUsable(copy) && secrets[place].copies[copy.node] == nil {
            secrets[place].copies[copy.node] = copy
        }
        return .done
    }

    /// Stores the key of a member. If it has changed, the copies for the former key are dropped.
    mutating func store(sealingKey: [UInt8], of node: NodeID) {
        guard members[node]?.sealingKey != sealingKey else { return }
        members[node]?.sealingKey = sealingKey
        for place in secrets.indices { secrets[place].copies[node] = nil }
    }

    /// Drops the copies of former members, and marks the secrets that they knew as stale.
    mutating func forgetSecrets(of nodes: [NodeID]) {
        for place in secrets.indices {
            for node in nodes where secrets[place].copies.removeValue(forKey: node) != nil {
                secrets[place].isStale = true
            }
        }
    }

    private func isUsable(_ copy: SecretCopy) -> Bool {
        copy.box.count == SecretCopy.boxOctets
            && secretReaders.contains {
                $0.node == copy.node && $0.sealingKey == copy.sealingKey
            }
    }

    /// Takes a secret from a snapshot.
    mutating func restore(_ secret: StoredSecret) throws(ClusterStateError) {
        guard secret.id > (self.secret?.id ?? 0), secrets.count < Self.secretLimit else {
            throw .invalidValue(field: "snapshot.secrets")
        }
        secrets.append(secret)
    }
}
