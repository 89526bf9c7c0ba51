/// Decides when to write and remove the files in a `dhcp-hostsdir`. dnsmasq reads new files at
/// once, but keeps their lines until it is restarted, even if a file is removed; and it refuses an
/// address that another line has. So a line is never changed in place: its file is removed, dnsmasq
/// is restarted, and then the new line is written.
struct DHCPHostSchedule {
    /// The changes to make now.
    struct Step: Equatable {
        var removed: [String] = []
        var written: [String: String] = [:]
        /// When there may be more to do, in seconds since 1970; `nil` if nothing is due.
        var dueSeconds: UInt64?
    }

    /// How long an unwanted line stays: a host that is set up again needs it within moments.
    static let lingerSeconds: UInt64 = 30
    /// How long a restart of dnsmasq may take.
    static let restartSeconds: UInt64 = 5

    /// The lines in the directory, by file name.
    private var present: [String: String]
    private var unwantedSince: [String: UInt64] = [:]
    /// When an address's last line was removed, in seconds since 1970.
    private var leftSeconds: [Substring: UInt64] = [:]

    /// - Parameter present: the lines that an earlier run wrote.
    init(present: [String: String]) {
        self.present = present
    }

    /// Returns the next changes towards the wanted lines, and records them as made.
    mutating func next(wanted: [String: String], nowSeconds now: UInt64) -> Step {
        var step = Step()
        leftSeconds = leftSeconds.filter { $0.value + Self.restartSeconds > now }
        let new = wanted.filter { present[$0.key] != $0.value }
        let claimed = Set(new.values.flatMap(Self.subjects))
        for (name, line) in present where wanted[name] != line {
            let since = unwantedSince[name] ?? now
            let isInTheWay = wanted[name] != nil || !claimed.isDisjoint(with: Self.subjects(line))
            guard isInTheWay || since + Self.lingerSeconds <= now else {
                unwantedSince[name] = since
                step.wait(until: since + Self.lingerSeconds)
                continue
            }
            step.removed.append(name)
            present[name] = nil
            leftSeconds[Self.address(in: line)] = now
        }
        unwantedSince = unwantedSince.filter { present[$0.key] != nil && wanted[$0.key] == nil }
        for (name, line) in wanted where present[name] == nil {
            if let left = leftSeconds[Self.address(in: line)] {
                step.wait(until: left + Self.restartSeconds)
            } else {
                step.written[name] = line
                present[name] = line
            }
        }
        step.removed.sort()
        return step
    }

    /// The MAC addresses in a line, and after them its IP address.
    private static func subjects(_ line: String) -> [Substring] {
        let words = line.split { $0 == "," || $0.isNewline }.filter { !$0.hasPrefix("set:") }
        return words.firstIndex { $0.contains(".") }.map { Array(words[...$0]) } ?? words
    }

    private static func address(in line: String) -> Substring { subjects(line).last ?? "" }
}

extension DHCPHostSchedule.Step {
    fileprivate mutating func wait(until seconds: UInt64) {
        dueSeconds = min(dueSeconds ?? seconds, seconds)
    }
}
