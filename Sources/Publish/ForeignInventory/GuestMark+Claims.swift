package import Inventory

extension GuestMark {
    private static let claimWord = "claim"

    /// The mark of an address that was made for a claim.
    package init(claim number: UInt64, of cluster: ClusterID) {
        self.init(text: "\(cluster)/\(Self.claimWord)/\(String(number, radix: 16))")
    }

    /// The mark belongs to an address that was made for a claim, and that no guest has yet.
    package var isClaim: Bool { number == Self.claimWord }

    /// The number of the claim; `nil` if the mark is not a claim's.
    package var claim: UInt64? {
        guard isClaim, let digits = text.split(separator: "/").last else { return nil }
        return UInt64(digits, radix: 16)
    }
}

extension GuestMark {
    /// Describes, for messages, the owner of an object that has another cluster's mark.
    ///
    /// - Parameter cluster: that cluster's name at the server; `nil` if it is not known.
    private func owner(in cluster: String?) -> String {
        (isClaim ? "a claim" : "guest \(number)")
            + " of " + (cluster.map { "the cluster \($0)" } ?? "another pipam cluster")
    }

    /// Why a guest cannot have an address that bears this mark of another cluster, with the remedy.
    /// Two clusters may rightly have one address if their networks are separate.
    ///
    /// - Parameter hasSameMAC: the server shows the address with the MAC address of the guest.
    package func obstacle(at server: String, in cluster: String? = nil, hasSameMAC: Bool) -> String
    {
        let start = "the address at \(server) belongs to \(owner(in: cluster))"
        let shared =
            "give one of the two another address, or, if both networks may have it, name a VRF for "
            + "one of them under proxmox.routing_domains"
        guard hasSameMAC else { return "\(start); \(shared)" }
        return "\(start), which has the same MAC address and seems to have moved here; delete it "
            + "in that cluster, and the address is free 10 minutes later; if pipam no longer runs "
            + "there, delete the address in \(server); if both guests stay, \(shared)"
    }
}
