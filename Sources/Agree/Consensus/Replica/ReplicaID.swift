/// The Raft ID of a replica: random, never zero, never used again. A host that lost its disk gets a
/// new one, since it does not know what the old replica confirmed.
package struct ReplicaID: Hashable, Comparable, Sendable, CustomStringConvertible {
    /// The ID as etcd's raft uses it; never zero.
    package let number: UInt64

    /// Wraps a number as an ID; `nil` for zero, by which etcd's raft means no replica.
    package init?(_ number: UInt64) {
        guard number != 0 else { return nil }
        self.number = number
    }

    package static func < (left: ReplicaID, right: ReplicaID) -> Bool {
        left.number < right.number
    }

    /// The ID as 16 hexadecimal digits.
    package var description: String {
        let digits = String(number, radix: 16)
        return String(repeating: "0", count: 16 - digits.count) + digits
    }
}
