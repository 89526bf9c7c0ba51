/// Ends a command whose reason has been printed already. The program chooses the exit status.
package enum EarlyEnd: Error {
    /// A dry run has shown all that would be done.
    case dryRun
    /// The command failed, or the user declined the changes.
    case failed
    /// The changes were made, and something needs the operator's attention.
    case needsAttention
}
