import Glibc

/// Why the kernel's links, addresses or events could not be read.
package enum HostNetworkError: Error, Hashable, CustomStringConvertible {
    /// A system call failed.
    case failed(call: String, reason: String)
    /// The kernel answered with an error.
    case refused(question: String, reason: String)
    /// The list changed each time while it was read.
    case interrupted(question: String)
    /// The answer cannot be read, or does not fit the question.
    case malformed(question: String)

    package var description: String {
        switch self {
        case .failed(let call, let reason): "\(call): \(reason)"
        case .refused(let question, let reason): "the kernel refuses \(question): \(reason)"
        case .interrupted(let question): "\(question): changed too often while it was listed"
        case .malformed(let question): "\(question): the kernel's answer is malformed"
        }
    }
}

extension HostNetworkError {
    /// - `code`: the value of `errno`, positive or negative.
    static func failed(_ call: String, _ code: some BinaryInteger) -> HostNetworkError {
        .failed(call: call, reason: String(cString: strerror(abs(Int32(clamping: code)))))
    }
}
