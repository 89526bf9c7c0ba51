import AgentStatus
import Problems
import StateStorage

extension OngoingFailures {
    /// Records that a loop could not read guests, or report them to the cluster.
    func setGuestsNotRecorded(_ error: any Error, by work: Work) {
        set([Problem(.guestsNotRecorded, error: error)], of: work)
    }
}
