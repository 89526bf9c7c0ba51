/// Decides which tags a VM gets and loses. Each tag belongs to pipam or to people.
struct TagMerge: Sendable {
    /// The name under which `pipam_written` has our tags.
    static let name = NetBoxField.tags.rawValue

    let added: Set<String>
    let removed: Set<String>
    /// All tags after the change.
    let result: Set<String>
    /// Our tags, as `pipam_written` has them.
    let written: String

    /// Tags that people removed stay removed, and those that they added stay.
    init(current: Set<String>, wanted: Set<String>, written: String) {
        let ours = Set(written.split(separator: " ").map(String.init))
        added = wanted.subtracting(ours).subtracting(current)
        removed = ours.subtracting(wanted).intersection(current)
        result = current.union(added).subtracting(removed)
        // pipam does not remove a tag that was there before.
        self.written = ours.intersection(wanted).union(added).sorted().joined(separator: " ")
    }
}
