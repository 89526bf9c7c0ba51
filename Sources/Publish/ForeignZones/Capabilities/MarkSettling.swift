package import Planning

/// A provider that cannot change a record set and its mark together.
package protocol MarkSettling: Actor {
    /// Lets the marks of completed changes describe only the new record sets.
    func settleMarks(in zone: String, stamp: FencingStamp) async throws(ProviderError)
}
