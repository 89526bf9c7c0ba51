import ClusterState
import Records
import Zones

/// Decides whether a node's copy of a zone equals that of most voters. Members that do not answer,
/// or no longer know the serial, do not count.
struct ZoneMajority {
    /// A member's digests of a zone.
    struct Voice {
        let node: NodeID
        /// The member is a voter.
        let isVoter: Bool
        /// The digests at those serials that the member knows.
        let sums: [SerialNumber: Digest128]
    }

    /// The result for this node's copy of the zone.
    enum Verdict: Hashable {
        /// Most voters have the same content.
        case confirmed
        /// Most voters have other content, which is the same on all of them.
        case outvoted(SerialNumber)
        /// A member has other content, and neither version has a majority.
        case disputed(SerialNumber)
        /// Too few voters answered.
        case unknown
    }

    /// The digests of this node, the latest first.
    let own: [ZoneDigest]
    /// This node is a voter.
    let isVoter: Bool
    /// How many voters there are.
    let voters: Int
    /// The digests of the other members.
    let voices: [Voice]

    /// The verdict over all serials. The latest serial with a majority decides. Earlier agreement
    /// says nothing about a later difference.
    var verdict: Verdict {
        var dispute: Verdict?
        for digest in own {
            switch verdict(at: digest) {
            case .outvoted(let serial): return .outvoted(serial)
            case .confirmed: return dispute ?? .confirmed
            case .disputed(let serial): dispute = dispute ?? .disputed(serial)
            case .unknown: continue
            }
        }
        return dispute ?? .unknown
    }

    /// Members that have other content at a serial that this node knows too.
    var divergentNodes: [NodeID] {
        voices.filter { voice in
            own.contains { digest in voice.sums[digest.serial].map { $0 != digest.sum } ?? false }
        }.map(\.node)
    }

    private func verdict(at own: ZoneDigest) -> Verdict {
        let majority = voters / 2 + 1
        var votes: [Digest128: Int] = [own.sum: isVoter ? 1 : 0]
        var isDisputed = false
        for voice in voices {
            guard let sum = voice.sums[own.serial] else { continue }
            if sum != own.sum { isDisputed = true }
            votes[sum, default: 0] += voice.isVoter ? 1 : 0
        }
        // At most one version can have a majority.
        if let winner = votes.first(where: { $0.value >= majority }) {
            return winner.key == own.sum ? .confirmed : .outvoted(own.serial)
        }
        return isDisputed ? .disputed(own.serial) : .unknown
    }
}
