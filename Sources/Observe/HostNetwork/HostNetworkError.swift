import Glibc

/// Why the kernel's links, addresses or events could not be read.
package enum HostNetworkError: Error, Hashable, CustomStringConvertible {
    /// A system call failed.
    case failed(call: String, reason: String)
    /// The kernel answered with an error.
    case refused(request: String, reason: String)
    /// The list changed each time while it was read.
    case interrupted(request: String)
    /// The answer cannot be read, or does not fit the request.
    case malformed(request: String)

    package var description: String {
        switch self {
        case .failed(let call, let reason): "\(call): \(reason)"
        case .refused(let request, let reason): "the kernel refuses \(request): \(reason)"
        case .interrupted(let request): "\(request): changed too often while it was listed"
        case .malformed(let request): "\(request): the kernel's answer is malformed"
        }
    }
}

extension HostNetworkError {
    /// Makes the error of a failed system call. `code` is `errno`, positive or negative.
    static func failed(_ call: String, _ code: some BinaryInteger) -> HostNetworkError {
        .failed(call: call, reason: String(cString: strerror(abs(Int32(clamping: code)))))
    }
}
