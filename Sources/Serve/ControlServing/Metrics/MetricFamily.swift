/// All samples of one metric, in the terms of Prometheus' text exposition format 0.0.4.
package struct MetricFamily: Sendable {
    /// The metric's type.
    package enum Kind: String, Hashable, Sendable {
        /// A number that only grows, from 0 at the agent's start. The metric's name ends in
        /// `_total`.
        case counter
        /// A number that goes up and down.
        case gauge
    }

    /// One number with its labels.
    package struct Sample: Sendable {
        /// Names and values in the order in which they are written; no name occurs twice.
        package let labels: KeyValuePairs<String, String>
        package let value: Double

        package init(_ value: Double, labels: KeyValuePairs<String, String> = [:]) {
            self.value = value
            self.labels = labels
        }
    }

    /// Begins with `pipam_` and ends with the base unit: `pipam_start_time_seconds`.
    package let name: String
    /// A description in one sentence.
    package let help: String
    /// Written in the TYPE line above the samples.
    package let kind: Kind
    /// No two samples have equal labels.
    package let samples: [Sample]

    package init(_ name: String, help: String, kind: Kind, samples: [Sample]) {
        self.name = name
        self.help = help
        self.kind = kind
        self.samples = samples
    }
}
