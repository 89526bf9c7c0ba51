import Consensus

extension ReplicaID {
    /// Generates a random ID for a new replica.
    static func random(
        using generator: inout some RandomNumberGenerator
    ) -> ReplicaID {
        while true {
            if let id = ReplicaID(generator.next()) { return id }
        }
    }
}
