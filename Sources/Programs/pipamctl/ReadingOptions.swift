import ArgumentParser
import Control
import Inventory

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

/// A span of time: "90", "90s", "15m", "1h30m", "1d".
struct TimeSpan: ExpressibleByArgument, CustomStringConvertible {
    private static let units: [String: UInt64] = ["s": 1, "m": 60, "h": 3600, "d": 86_400]

    let seconds: UInt64

    init(seconds: UInt64) {
        self.seconds = seconds
    }

    init?(argument: String) {
        let text = argument.utf8.allSatisfy(\.isDigit) ? argument + "s" : argument
        guard let seconds = WrittenDuration.sum(text, units: Self.units) else { return nil }
        self.seconds = seconds
    }

    var description: String {
        seconds % 60 == 0 ? "\(seconds / 60)m" : "\(seconds)s"
    }
}
