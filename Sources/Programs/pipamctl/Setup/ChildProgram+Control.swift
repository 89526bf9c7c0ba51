import Control
import GuardedFiles

/// Runs child processes, converting their errors to `ControlError`.
extension ChildProgram {
    func run(_ arguments: [String], deadline: Duration = .seconds(60)) throws(ControlError)
        -> Result
    {
        do {
            return try execute(arguments, deadline: deadline)
        } catch {
            throw .unavailable(error.reason, remedy: error.remedy)
        }
    }
}
