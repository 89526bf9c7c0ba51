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
    package func owner(in cluster: String? = nil) -> String {
        (isClaim ? "a claim" : "guest \(number)")
            + " of " + (cluster.map { "the cluster \($0)" } ?? "another pipam cluster")
    }

    /// The advice shown when guests of two clusters have the same address, which is valid if their
    /// networks are separate.
    package static var remedyForSharedAddress: String {
        "give one of the two another address, or, if both networks may have it, name a VRF for one "
            + "of them under proxmox.routing_domains"
    }
}
