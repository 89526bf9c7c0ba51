import Control
import Nameserver
import Planning
package import Problems

/// An error that carries its remedy separately from its reason.
package protocol RemediableError: Error {
    var reason: String { get }
    /// Empty if there is no better remedy than that of the problem's code.
    var remedy: String { get }
}

extension ProviderError: RemediableError {}
extension NameserverError: RemediableError {}
extension ServerCertificateFiles.Failure: RemediableError {}

extension ControlError: RemediableError {
    package var reason: String { problem }
}

extension Problem {
    /// The problem that an error causes, on one line.
    package init(_ code: ProblemCode, _ subject: Subject = .agent, error: any Error) {
        let remediable = error as? any RemediableError
        let message = remediable?.reason ?? "\(error)"
        self.init(
            code, subject, message.replacing("\n", with: ", "), remedy: remediable?.remedy ?? "")
    }
}
