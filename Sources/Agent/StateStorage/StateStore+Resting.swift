import ClusterState
import Threads

extension StateStore {
    /// Pauses a duty that runs once in `interval`. A lone member that leads and has its secret
    /// has nobody to watch, and waits for the beat.
    package nonisolated func pauseDuty(for interval: Duration) async {
        let isSettled = await read { state in
            state.members.count == 1 && !state.needsSecret
                && state.memberList.allSatisfy { $0.level <= state.level }
        }
        let isLeader = await lead.isOurs
        await Task.pause(untilBeat: isSettled && isLeader ? Beat.interval : interval)
    }
}
