import URLEncoding

/// The path of a route, with names in braces for its variable parts: `/v1/guests/{vmid}`.
package struct PathTemplate: Hashable, Sendable {
    private let segments: [Substring]

    /// Parses a template: a leading slash, then words or names in braces between slashes.
    package init(_ text: String) {
        segments = text.split(separator: "/", omittingEmptySubsequences: false)
    }

    /// Extracts a path's decoded variables; `nil` if the path does not match or cannot be decoded.
    ///
    /// - Parameter isForm: whether a plus sign stands for a blank, as some clients write it.
    package func match(_ path: Substring, isForm: Bool = false) -> [String: String]? {
        let parts = path.split(separator: "/", omittingEmptySubsequences: false)
        guard parts.count == segments.count else { return nil }
        var values: [String: String] = [:]
        for (segment, part) in zip(segments, parts) {
            if segment.first == "{" {
                let decoded = isForm ? URLText.formDecoded(part) : URLText.decoded(part)
                guard let value = decoded else { return nil }
                values[String(segment.dropFirst().dropLast())] = value
            } else if segment != part {
                return nil
            }
        }
        return values
    }
}
