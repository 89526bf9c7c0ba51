import Inventory
package import Planning
package import Records

/// The ownership mark of a record set at a provider: which cluster wrote it, and a hash of its
/// content. Stored in a TXT record set (`MarkRecords`), or wherever else the server can keep it.
package struct Mark: Hashable, Sendable {
    /// The id of the cluster that wrote the set, as 32 hexadecimal digits.
    package let cluster: String
    /// The seal of the set as it was written; `nil` if it cannot be read.
    package let seal: Seal?

    package init(cluster: String, seal: Seal?) {
        self.cluster = cluster
        self.seal = seal
    }

    /// Who owns a record set with these marks. A mark of another cluster counts more than ours.
    /// `content` is the set's content; `nil` if pipam would never write it.
    package static func ownership(
        _ marks: [Mark], of content: RecordSet?, _ sealer: inout Sealer
    ) -> Ownership {
        guard !marks.isEmpty else { return .unmarked }
        for mark in marks where !sealer.owns(mark.cluster) { return .another(mark.cluster) }
        guard let content else { return .ours(isIntact: false) }
        for mark in marks where mark.seal == sealer.seal(content, in: mark.cluster) {
            return .ours(isIntact: true)
        }
        return .ours(isIntact: false)
    }
}
