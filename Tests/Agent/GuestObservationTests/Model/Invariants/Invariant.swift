import ClusterState
import Problems

/// What holds whenever the world has come to rest. Each has a file in this folder.
enum Invariant: String {
    case namesLeadToMachines = "Every name leads to its machine, or a problem names it"
    case forwardAndReverseAgree = "Forward and reverse agree, and no alias leads nowhere unreported"
    case nothingInUseIsGivenOut = "Nothing in use was given out"
    case workIsKept =
        "What the operator made is still there, unless an answer said that it would go"
    case problemsAreRealAndEnd =
        "A world in order has no problem, and each problem's action ends it"
    case stateIsStable = "Snapshot and restore change no answer, and the state does not grow"
}

struct Violation: Error, CustomStringConvertible {
    let invariant: Invariant
    let finding: String

    /// The same for findings that differ only in names and numbers.
    var kind: String {
        let words = finding.replacing(#/\[.*\]/#, with: "").split(separator: " ")
        return "\(invariant) \(words.filter { $0.allSatisfy(\.isLetter) }.prefix(5))"
    }

    var description: String { "\"\(invariant.rawValue)\": \(finding)" }
}

extension Home {
    func require(_ holds: Bool, _ invariant: Invariant, _ finding: @autoclosure () -> String) throws
    {
        if !holds { throw Violation(invariant: invariant, finding: finding()) }
    }

    mutating func checkInvariants() async throws {
        try pipam.hosts.apply(.advance)
        var answers = await pipam.answers()
        // The brake's problem stands for all names of its zone, so the operator sees to it first.
        if let brake = answers.problems.first(where: { $0.code == .zoneBrake }) {
            _ = try await act(on: brake)
            answers = await pipam.answers()
        }
        try checkThatWorkIsKept()
        try checkThatNamesLeadToMachines(answers)
        try checkThatForwardAndReverseAgree(answers)
        try await checkThatNothingInUseIsOffered()
        try checkThatConflictsAreReported()
        try checkThatProblemsHaveCauses(answers)
        try await checkThatActionsEndProblems(answers)
        try await checkThatCopiesAnswerAlike(answers)
    }
}
