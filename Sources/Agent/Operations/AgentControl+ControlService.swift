import ControlServing

/// The functions are in extensions, one file for each subject. Those that only read are in
/// `ControlAnswers`.
extension AgentControl: ControlService {
    /// Answers a request that another node forwarded to this one as the leader.
    package func answerForwarded(_ octets: [UInt8]) async -> [UInt8] {
        do {
            let request = try ForwardedRequest(octets: octets)
            return await ControlForwarding.answer(to: request, by: self).encoded()
        } catch {
            return ForwardedAnswer(error).encoded()
        }
    }
}
