/// The declaration of a key whose value goes into `Values`. The check of a document, the decoding
/// and the manual all follow from it.
package struct Setting<Values: Sendable>: Sendable {
    /// The key path to a property of the values.
    package typealias Path<Value> = any WritableKeyPath<Values, Value> & Sendable

    fileprivate let key: @Sendable (_ defaults: Values) -> ConfigurationKey
    fileprivate let read: @Sendable (ConfigurationSection, _ name: String, inout Values) -> Void

    /// Declares a key that is decoded into the property at `path`, whose initial value is the
    /// default.
    package init<Value>(
        _ name: String, _ path: Path<Value>, _ format: SettingFormat<Value>, _ meaning: String
    ) {
        key = {
            ConfigurationKey(name, format.kind, default: format.text($0[keyPath: path]), meaning)
        }
        read = { if let value = format.read($0, $1) { $2[keyPath: path] = value } }
    }

    /// Declares a key that is decoded into an optional property. `words` tell the manual's reader
    /// what applies when the key is absent.
    package init<Value>(
        _ name: String, _ path: Path<Value?>, _ format: SettingFormat<Value>, default words: String,
        _ meaning: String
    ) {
        key = { _ in ConfigurationKey(name, format.kind, default: words, meaning) }
        read = { $2[keyPath: path] = format.read($0, $1) }
    }

    /// Declares a key for the schema and the manual only; its owner decodes it by hand.
    package init(
        _ name: String, _ kind: ConfigurationKey.Kind, default text: String, _ meaning: String,
        _ support: ConfigurationKey.Support = .works
    ) {
        key = { _ in ConfigurationKey(name, kind, default: text, meaning, support) }
        read = { _, _, _ in }
    }
}

/// The settings whose values go into one struct, in the order of the manual.
package struct SettingList<Values: Sendable>: Sendable {
    package let keys: [ConfigurationKey]
    private let settings: [Setting<Values>]

    /// Declares the settings. The manual shows the values of `defaults`.
    package init(defaults: Values, _ settings: [Setting<Values>]) {
        keys = settings.map { $0.key(defaults) }
        self.settings = settings
    }

    /// Decodes the settings that are bound to a property, from this section and its subsections.
    package func read(_ section: ConfigurationSection, into values: inout Values) {
        for (setting, key) in zip(settings, keys) {
            var path = key.path.dropFirst(section.path.count)
            guard let name = path.popLast() else { continue }
            setting.read(section.section(at: path), name, &values)
        }
    }
}
