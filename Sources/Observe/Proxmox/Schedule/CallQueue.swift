import DequeModule

/// Decides which calls wait and which may start. At most `maximumAgentCalls` agent calls are under
/// way, and one on each node; all others share `maximumCalls`. Nodes take turns, and urgent calls
/// go first.
struct CallQueue {
    /// The state of a call that waits or is under way.
    private struct Member {
        var isUrgent: Bool
        var isRunning = false
    }

    private let maximumCalls: Int
    private let maximumAgentCalls: Int
    /// The waiting calls that do not go to a guest agent.
    private var plain = CallLane()
    /// The waiting guest agent calls, keyed by node.
    private var agents: [String: CallLane] = [:]
    /// The nodes that may have waiting agent calls, next one first.
    private var turn = Deque<String>()
    private var nodesInTurn: Set<String> = []
    private var busyNodes: Set<String> = []
    private var plainRunning = 0
    /// All calls that wait or are under way. A lane may still have calls that are no longer here.
    private var members: [Call: Member] = [:]
    /// Calls waiting or under way, by guest.
    private var callsByGuest: [UInt32: Int] = [:]

    /// Calls other than those to guest agents, waiting or under way.
    private(set) var plainCount = 0
    /// Urgent calls, waiting or under way.
    private(set) var urgentCount = 0
    /// Urgent calls that are no calls to guest agents, waiting or under way.
    private(set) var urgentPlainCount = 0

    init(maximumCalls: Int, maximumAgentCalls: Int) {
        self.maximumCalls = max(1, maximumCalls)
        self.maximumAgentCalls = max(1, maximumAgentCalls)
    }

    /// Guests with calls waiting or under way.
    var guestCount: Int { callsByGuest.count }
    /// Nothing waits and nothing is under way.
    var isEmpty: Bool { members.isEmpty }
    /// The calls other than those to guest agents, waiting or under way.
    var plainCalls: Set<Call> { Set(members.keys.lazy.filter { !$0.isAgent }) }

    /// A call about a guest is waiting or under way.
    func holdsCalls(about guest: UInt32) -> Bool { callsByGuest[guest] != nil }

    /// A call is waiting or under way.
    func contains(_ call: Call) -> Bool { members[call] != nil }

    /// Adds a call at the end, or at the end of the urgent ones, unless it is in the queue. A
    /// waiting call that has become urgent moves forward.
    mutating func add(_ call: Call, isUrgent: Bool = false) {
        guard let member = members[call] else {
            enter(call, isUrgent: isUrgent)
            return put(call) { $0.append(call, isUrgent: isUrgent) }
        }
        guard isUrgent, !member.isUrgent else { return }
        members[call]?.isUrgent = true
        count(call, 1, isUrgentOnly: true)
        if !member.isRunning { put(call) { $0.append(call, isUrgent: true) } }
    }

    /// Adds a call before all others of its kind: a guest that answered one request gets the next
    /// one before other guests do.
    mutating func addNext(_ call: Call, isUrgent: Bool = false) {
        guard members[call] == nil else { return }
        enter(call, isUrgent: isUrgent)
        put(call) { $0.prepend(call) }
    }

    /// The next call that may start; it counts as under way from now on.
    mutating func next() -> Call? {
        guard let call = nextPlain() ?? nextAgent() else { return nil }
        members[call]?.isRunning = true
        return call
    }

    /// A call that was under way has ended.
    mutating func finish(_ call: Call) {
        guard members[call]?.isRunning == true else { return }
        forget(call)
        if call.isAgent, let node = call.node {
            busyNodes.remove(node)
        } else {
            plainRunning -= 1
        }
    }

    /// Removes the waiting calls that `isDropped` selects, and returns them.
    mutating func drop(where isDropped: (Call) -> Bool) -> [Call] {
        let dropped = members.filter { !$0.value.isRunning && isDropped($0.key) }.map(\.key)
        dropped.forEach { forget($0) }
        return dropped
    }

    // MARK: Lanes

    private mutating func nextPlain() -> Call? {
        guard plainRunning < maximumCalls, let call = Self.popFirst(of: &plain, members) else {
            return nil
        }
        plainRunning += 1
        return call
    }

    private mutating func nextAgent() -> Call? {
        while busyNodes.count < maximumAgentCalls,
            let index = turn.firstIndex(where: { !busyNodes.contains($0) })
        {
            let node = turn.remove(at: index)
            nodesInTurn.remove(node)
            guard let call = Self.popFirst(of: &agents[node, default: CallLane()], members) else {
                agents[node] = nil
                continue
            }
            busyNodes.insert(node)
            enterTurn(node)
            return call
        }
        return nil
    }

    private static func popFirst(
        of lane: inout CallLane, _ members: [Call: Member]
    ) -> Call? {
        while let call = lane.popFirst() {
            // The lane still has calls that were dropped, or that moved forward as urgent.
            if let member = members[call], !member.isRunning { return call }
        }
        return nil
    }

    /// Applies `change` to the call's lane: its node's for a guest agent call, else the shared one.
    private mutating func put(_ call: Call, _ change: (inout CallLane) -> Void) {
        guard call.isAgent, let node = call.node else { return change(&plain) }
        change(&agents[node, default: CallLane()])
        enterTurn(node)
    }

    /// Adds a node to the round-robin order if it has waiting guest agent calls.
    private mutating func enterTurn(_ node: String) {
        guard agents[node]?.isEmpty == false, nodesInTurn.insert(node).inserted else { return }
        turn.append(node)
    }

    // MARK: Counts

    private mutating func enter(_ call: Call, isUrgent: Bool) {
        members[call] = Member(isUrgent: isUrgent)
        count(call, 1)
        if let guest = call.guest { callsByGuest[guest, default: 0] += 1 }
    }

    private mutating func forget(_ call: Call) {
        count(call, -1)
        members[call] = nil
        guard let guest = call.guest, let count = callsByGuest[guest] else { return }
        callsByGuest[guest] = count > 1 ? count - 1 : nil
    }

    /// Adds `change` to the counts that include this call.
    private mutating func count(_ call: Call, _ change: Int, isUrgentOnly: Bool = false) {
        if !call.isAgent, !isUrgentOnly { plainCount += change }
        guard members[call]?.isUrgent == true else { return }
        urgentCount += change
        if !call.isAgent { urgentPlainCount += change }
    }
}

/// Calls of one kind in the order in which they go out: urgent ones first.
private struct CallLane {
    private var urgent = Deque<Call>()
    private var others = Deque<Call>()

    var isEmpty: Bool { urgent.isEmpty && others.isEmpty }

    mutating func append(_ call: Call, isUrgent: Bool) {
        if isUrgent { urgent.append(call) } else { others.append(call) }
    }

    mutating func prepend(_ call: Call) { urgent.prepend(call) }

    mutating func popFirst() -> Call? { urgent.popFirst() ?? others.popFirst() }
}
