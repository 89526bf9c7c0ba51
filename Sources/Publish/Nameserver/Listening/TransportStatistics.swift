/// The answers and connections of one transport since the name server began.
package struct TransportStatistics: Equatable, Sendable {
    package let answers: UInt64
    /// The connection counts; `nil` for UDP.
    package let connections: ConnectionStatistics?

    init(_ counters: [AnswerCounters], _ connections: ConnectionStatistics?) {
        var sum = AnswerStatistics()
        for counters in counters { sum.add(counters) }
        answers = sum.codes.values.reduce(0, +)
        self.connections = connections
    }
}
