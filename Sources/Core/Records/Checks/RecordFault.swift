/// What is wrong with record data that our name server can serve, but BIND cannot read. A
/// secondary that runs BIND drops every transfer of a zone with such a record.
///
/// Only new data are refused for a fault. Earlier versions have stored such records, so neither
/// `apply`, snapshots nor the name server may ask for one.
package struct RecordFault: Error, Hashable, Sendable {
    /// What is wrong, without the record's name and type.
    package let reason: String
    /// How to correct the data.
    package let remedy: String

    init(_ reason: String, remedy: String) {
        self.reason = reason
        self.remedy = remedy
    }
}

extension RecordType {
    /// The first fault of one record's data in wire form; `nil` if BIND reads them. Types that are
    /// unknown here, and those that signing makes, have no faults.
    package func fault(in data: [UInt8]) -> RecordFault? {
        do throws(RecordFault) {
            try RecordDataCheck.check(data, of: self)
            return nil
        } catch {
            return error
        }
    }
}

extension RecordSet {
    /// Each record that has a fault, as a zone file has its data.
    package var faults: [(text: String, fault: RecordFault)] {
        data.compactMap { record in
            guard let fault = key.type.fault(in: record),
                let text = replacing([record])?.presentations.first
            else { return nil }
            return (text, fault)
        }
    }
}
