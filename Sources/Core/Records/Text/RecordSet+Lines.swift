extension RecordSet {
    /// Formats two versions of a set for a diff, with the TTL only if it differs.
    package static func lines(
        _ first: RecordSet?, _ second: RecordSet?
    ) -> ([String], [String]) {
        let showsTTL = first != nil && second != nil && first?.ttlSeconds != second?.ttlSeconds
        let lines: (RecordSet?) -> [String] = { set in
            guard let set else { return [] }
            return set.presentations.map { showsTTL ? "\($0) (TTL \(set.ttlSeconds))" : $0 }
        }
        return (lines(first), lines(second))
    }
}
