/// A field of an object at an IPAM server, by the server's name for it.
package protocol InventoryField: Hashable, Sendable, RawRepresentable where RawValue == String {
    /// pipam writes the field again after somebody emptied it.
    var isFreeWhenEmpty: Bool { get }
    /// Only Proxmox knows the value: when an object is taken over, pipam writes the field from then
    /// on, whatever it said.
    var isFact: Bool { get }
    /// The value that the server gives the field of a new object if pipam writes none.
    var initial: String { get }
    /// The texts that say the same as `text`, including itself.
    func spellings(of text: String) -> [String]
    /// A short text to remember a value by; other values have other digests.
    static func digest(_ text: String) -> String
}

/// Decides which fields of one object to write, so that changes by people stay.
///
/// A field belongs to pipam as long as it has the value that pipam wrote last. Whoever changes it
/// owns it, until it has the right value again or is emptied.
package struct FieldMerge<Field: InventoryField>: Sendable {
    /// An object's field values as strings, normalised so that equal values compare equal.
    package typealias Values = [Field: String]

    /// The fields that have to be written, with their new values.
    package private(set) var writes: Values = [:]
    /// Digests of the values that pipam will have written after this merge, keyed by field.
    package private(set) var written: [String: String]
    /// Fields that differ from the wanted value but are left alone, since somebody else owns them.
    package private(set) var kept: [Field] = []

    /// Compares an object's current fields with the wanted ones.
    ///
    /// - Parameter wanted: the values that pipam would write.
    /// - Parameter written: what we wrote last, by field, as digests.
    /// - Parameter isTakenOver: somebody else made the object; facts are ours from now on.
    package init(
        current: Values, wanted: Values, written: [String: String], isTakenOver: Bool = false
    ) {
        self.written = written
        for (field, value) in wanted.sorted(by: { $0.key.rawValue < $1.key.rawValue }) {
            let now = current[field] ?? ""
            let last = written[field.rawValue]
            if field.spellings(of: now).contains(value) {
                // A field that is empty on both sides was written by nobody.
                if !value.isEmpty || last != nil {
                    self.written[field.rawValue] = Field.digest(value)
                }
                continue
            }
            guard field.isUntouched(now, since: last) || isTakenOver && field.isFact else {
                kept.append(field)
                continue
            }
            writes[field] = value
            self.written[field.rawValue] = Field.digest(value)
        }
    }

    /// Returns the digests to record as written by pipam when it adopts an object: current values
    /// that are correct or that only Proxmox knows. All other fields stay the users'.
    package func takenOver(
        _ current: Values, wanted: Values, written: [String: String]
    ) -> [String: String] {
        wanted.keys.reduce(into: written) { written, field in
            let now = current[field] ?? ""
            guard !now.isEmpty, !kept.contains(field) else { return }
            written[field.rawValue] = Field.digest(now)
        }
    }
}

extension InventoryField {
    /// Most fields begin empty.
    package var initial: String { "" }

    /// Most texts have only one spelling.
    package func spellings(of text: String) -> [String] { [text] }

    /// Whether nobody has edited the field. This decides both whether pipam may change the field
    /// and whether it may delete the object.
    ///
    /// - Parameter last: the digest of what pipam wrote there last; `nil` if it wrote nothing.
    package func isUntouched(_ now: String, since last: String?) -> Bool {
        guard let last else { return now.isEmpty || now == initial }
        return now.isEmpty && isFreeWhenEmpty
            || spellings(of: now).contains { Self.digest($0) == last }
    }

    /// A hash that shows whether a text was edited; it protects nothing.
    package static func hash(_ text: String) -> UInt64 {
        // FNV-1a
        text.utf8.reduce(0xCBF2_9CE4_8422_2325) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
    }
}
