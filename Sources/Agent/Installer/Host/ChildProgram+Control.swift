import ChildProcesses
import Control

/// Runs child processes, converting their errors to `ControlError`.
extension ChildProgram {
    func run(_ arguments: [String], input: [UInt8]? = nil, deadline: Duration = .seconds(60))
        throws(ControlError) -> Result
    {
        do {
            return try execute(arguments, input: input, deadline: deadline)
        } catch {
            throw .unavailable(error.reason, remedy: error.remedy)
        }
    }
}
