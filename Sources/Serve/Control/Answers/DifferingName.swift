/// A name of an imported list that pipam answers differently after the import.
package struct DifferingName: Codable, Hashable, Sendable {
    /// A record that gives the name the list's answer.
    /// - Name: KeepingRecord
    package struct Record: Codable, Hashable, Sendable {
        /// "A", "AAAA" or "CNAME".
        package let type: String
        /// An address or a name.
        package let data: String
        /// Whether it is the first of its type, which is set. The others are added.
        package let isFirst: Bool

        package init(type: String, data: String, isFirst: Bool) {
            self.type = type
            self.data = data
            self.isFirst = isFirst
        }
    }

    /// The name, with the dot at the end.
    package let name: String
    /// The addresses that the list has for it, or the target of its CNAME record.
    package let listed: [String]
    /// The addresses that pipam has for it, or the name elsewhere that it leads to.
    package let answered: [String]
    /// The records that keep the list's answer, if they replace what is there. Empty if the name is
    /// in none of pipam's zones.
    package let records: [Record]

    package init(name: String, listed: [String], answered: [String], records: [Record]) {
        self.name = name
        self.listed = listed
        self.answered = answered
        self.records = records
    }
}
