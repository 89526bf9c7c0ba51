import Control
import Nameserver
package import Planning
package import Problems

/// An error that carries its remedy separately from its reason.
package protocol RemediableError: Error {
    var reason: String { get }
    /// What the operator should do; empty to use the default remedy of the problem's code. It
    /// begins with an ordinary word, and not with a command.
    var remedy: String { get }
}

extension NameserverError: RemediableError {}
extension ServerCertificateFiles.Failure: RemediableError {}

extension ControlError: RemediableError {
    package var reason: String { problem }
}

extension Problem {
    /// The problem that an error causes. Its summary begins with what the code means.
    package init(_ code: ProblemCode, _ subject: Subject = .agent, error: any Error) {
        guard let error = error as? any RemediableError else {
            let text = "\(error)".replacing("\n", with: ", ")
            self.init(code, subject, "\(code.meaning)", details: "\(verbatim: text)", message: text)
            return
        }
        let reason = error.reason.replacing("\n", with: ", ")
        self.init(
            code, subject, "\(code.meaning.dropLast()): \(reason)", message: reason,
            remedies: [Remedy](unstructured: error.remedy))
    }

    /// The problem that a provider's error causes.
    package init(_ code: ProblemCode, _ subject: Subject, error: ProviderError) {
        let reason = error.reason.replacing("\n", with: ", ")
        self.init(
            code, subject, "\(subject.phrase): \(error.cause ?? reason)", message: reason,
            remedies: error.remedies)
    }
}
