package import Records

/// Which copies of a zone this cluster has made or continues, known by their serials, and what
/// each secondary was found to have.
package struct ZoneLineage: Hashable, Sendable {
    /// The serials from `first` to `last`.
    package struct SerialRange: Hashable, Sendable {
        /// `nil` if every earlier serial is among them.
        package let first: SerialNumber?
        package let last: SerialNumber

        package init(first: SerialNumber?, last: SerialNumber) {
            self.first = first
            self.last = last
        }

        func contains(_ serial: SerialNumber) -> Bool {
            guard let first else { return !serial.isLater(than: last) }
            return serial.number &- first.number <= last.number &- first.number
        }
    }

    /// What a secondary has.
    package enum Finding: Hashable, Sendable {
        /// A copy that this cluster must not replace.
        case foreign(ShownCopy)
        /// No copy, or one that this cluster may replace.
        case ours
        /// Our copy, which it signs by itself.
        case signsItself

        /// A finding replaces only those of a lower rank, or an earlier foreign copy.
        fileprivate var rank: Int {
            switch self {
            case .foreign: 0
            case .ours: 1
            case .signsItself: 2
            }
        }
    }

    /// The most ranges of continued serials, and the most secondaries, that are remembered.
    static let limit = 64

    /// The first of the serials that this cluster has served without a break.
    package internal(set) var first: SerialNumber?
    /// The first of these that it has transferred. No copy of ours has an earlier one.
    package var transferred: SerialNumber?
    /// The serials from before a restore, an import, a reset or a merge.
    package internal(set) var continued: [SerialRange]
    /// By the secondary's address and port. One that has shown nothing yet is missing.
    package var findings: [String: Finding]

    package init(continued: [SerialRange] = [], findings: [String: Finding] = [:]) {
        self.continued = continued
        self.findings = findings
    }

    /// The secondaries with a foreign copy.
    package var foreign: [String: ShownCopy] {
        findings.compactMapValues { if case .foreign(let copy) = $0 { copy } else { nil } }
    }

    /// The findings about secondaries that sign by themselves.
    var inlineSigners: [String: Finding] { findings.filter { $0.value == .signsItself } }

    /// Whether a serial is from before a restore, an import, a reset or a merge.
    func continues(_ serial: SerialNumber) -> Bool { continued.contains { $0.contains(serial) } }

    /// The serials that this cluster has made or continues, up to the zone's `last` one.
    ///
    /// - Parameter mayHaveTransferred: the cluster may have transferred the zone since, as after a
    ///   backup.
    func serials(upTo last: SerialNumber?, mayHaveTransferred: Bool = false) -> [SerialRange] {
        guard let start = transferred ?? (mayHaveTransferred ? first : nil), let last else {
            return continued
        }
        return continued + [SerialRange(first: start, last: last)]
    }

    /// Lets the cluster's own serials begin anew; `nil` while the zone does not exist.
    mutating func begin(at serial: SerialNumber?) { (first, transferred) = (serial, nil) }

    /// Adds continued serials, which ends the hold on copies among them that lose no signatures.
    mutating func extend(_ ranges: [SerialRange], isSigned: Bool) {
        for range in ranges where !continued.contains(range) { continued.append(range) }
        continued = Array(continued.suffix(Self.limit))
        for (secondary, copy) in foreign
        where ranges.contains(where: { $0.contains(copy.serial) }) && (isSigned || !copy.isSigned) {
            findings[secondary] = nil
        }
    }

    /// Records a finding, unless more is known of that secondary.
    mutating func record(_ finding: Finding, of secondary: String) {
        guard findings[secondary].map({ $0.rank <= finding.rank }) ?? (findings.count < Self.limit)
        else { return }
        findings[secondary] = finding
    }
}
