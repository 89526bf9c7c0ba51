package import Records

/// A provider that may store a record set without serving it.
package protocol DisabledSetListing: Actor {
    /// The sets whose records are all disabled, among those that `read` found last.
    var disabledSets: Set<RecordSetKey> { get }
}
