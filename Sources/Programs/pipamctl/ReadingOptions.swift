import ArgumentParser
import Control

/// Options of the commands that show replicated state.
struct ReadingOptions: ParsableArguments {
    /// How up to date the answer has to be.
    enum Reading: EnumerableFlag {
        case stale
        case consistent

        static func help(for value: Self) -> ArgumentHelp? {
            switch value {
            case .stale:
                """
                Answer at once from this node, which may lag behind. This is the default, except \
                for cluster members, zone dnssec status, address list and provisioned.
                """
            case .consistent: "Include every change made so far in the cluster; needs a quorum."
            }
        }
    }

    @Flag(exclusivity: .exclusive)
    var reading: Reading?

    /// Applies `--stale` or `--consistent` to a request. Without either, the agent's default
    /// applies.
    func of<Answer: Decodable>(_ call: ControlCall<Answer>) -> ControlCall<Answer> {
        reading.map { call.reading(stale: $0 == .stale) } ?? call
    }
}

/// A span of time: "90", "90s", "15m", "2h", "1d".
struct TimeSpan: ExpressibleByArgument, CustomStringConvertible {
    private static let units: [Substring: UInt64] = [
        "": 1, "s": 1, "m": 60, "h": 3600, "d": 86_400,
    ]

    let seconds: UInt64

    init(seconds: UInt64) {
        self.seconds = seconds
    }

    init?(argument: String) {
        let digits = argument.prefix { "0"..."9" ~= $0 }
        guard let number = UInt64(digits), let unit = Self.units[argument[digits.endIndex...]]
        else {
            return nil
        }
        let (seconds, isTooLong) = number.multipliedReportingOverflow(by: unit)
        guard !isTooLong else { return nil }
        self.seconds = seconds
    }

    var description: String {
        seconds % 60 == 0 ? "\(seconds / 60)m" : "\(seconds)s"
    }
}
