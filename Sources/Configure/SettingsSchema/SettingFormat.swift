/// The kind and bounds of a key, tied to the Swift type of its values.
package struct SettingFormat<Value: Sendable>: Sendable {
    let kind: ConfigurationKey.Kind
    /// A key's value; `nil` if it is missing or wrong, which `SchemaCheck` reports.
    let read: @Sendable (ConfigurationSection, _ key: String) -> Value?
    /// A value as TOML.
    let text: @Sendable (Value) -> String
}

extension SettingFormat<Bool> {
    package static let boolean = Self(kind: .boolean, read: { $0.boolean($1) }, text: { "\($0)" })
}

extension SettingFormat<String> {
    package static let text = Self(kind: .text, read: { $0.text($1) }, text: { "\"\($0)\"" })
}

extension SettingFormat<Int> {
    /// A whole number within the bounds.
    package static func integer(_ bounds: ClosedRange<Int>) -> Self {
        Self(kind: .integer(bounds), read: { $0.integer($1) }, text: { "\($0)" })
    }
}

extension SettingFormat<UInt32> {
    /// A TTL of up to a week. RFC 2181 section 8 allows more, which is too long for changing names.
    package static let ttl = seconds(upTo: 604_800)
    /// A timer of a SOA record, up to about ten weeks.
    package static let timer = seconds(upTo: 6_048_000)

    private static func seconds(upTo limit: Int) -> Self {
        Self(kind: .seconds(1...limit), read: { $0.integer($1).map(UInt32.init) }) { "\($0)" }
    }
}

extension SettingFormat<Duration> {
    /// A time that is written in whole seconds.
    package static func seconds(_ bounds: ClosedRange<Int>) -> Self {
        Self(.seconds(bounds), unit: .seconds(1))
    }

    /// A time that is written in whole milliseconds.
    package static func milliseconds(_ bounds: ClosedRange<Int>) -> Self {
        Self(.milliseconds(bounds), unit: .milliseconds(1))
    }

    private init(_ kind: ConfigurationKey.Kind, unit: Duration) {
        self.init(
            kind: kind, read: { $0.integer($1).map { unit * $0 } },
            text: { "\($0.attoseconds / unit.attoseconds)" })
    }
}

extension SettingFormat where Value: RawRepresentable<String> & CaseIterable {
    package static var choice: Self {
        Self(
            kind: .choice(Value.allCases.map(\.rawValue)), read: { $0.choice($1) },
            text: { "\"\($0.rawValue)\"" })
    }
}
