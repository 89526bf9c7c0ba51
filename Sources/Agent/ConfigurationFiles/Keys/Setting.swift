/// The declaration of a key whose value goes into `Values`. The check of a document, the decoding
/// and the manual all follow from it.
struct Setting<Values: Sendable>: Sendable {
    /// The key path to a property of the values.
    typealias Path<Value> = any WritableKeyPath<Values, Value> & Sendable

    fileprivate let key: @Sendable (_ defaults: Values) -> ConfigurationKey
    fileprivate let read: @Sendable (ConfigurationSection, _ name: String, inout Values) -> Void

    /// An ordinary key. Its default is the initial value of its property.
    init<Value>(
        _ name: String, _ path: Path<Value>, _ format: SettingFormat<Value>, _ meaning: String
    ) {
        key = {
            ConfigurationKey(name, format.kind, default: format.text($0[keyPath: path]), meaning)
        }
        read = { if let value = format.read($0, $1) { $2[keyPath: path] = value } }
    }

    /// An ordinary key whose property is `nil` without it. `words` say what that means.
    init<Value>(
        _ name: String, _ path: Path<Value?>, _ format: SettingFormat<Value>, default words: String,
        _ meaning: String
    ) {
        key = { _ in ConfigurationKey(name, format.kind, default: words, meaning) }
        read = { $2[keyPath: path] = format.read($0, $1) }
    }

    /// A key with rules of its own, which `ConfigurationDecoder` reads.
    init(
        _ name: String, _ kind: ConfigurationKey.Kind, default text: String, _ meaning: String,
        _ support: ConfigurationKey.Support = .works
    ) {
        key = { _ in ConfigurationKey(name, kind, default: text, meaning, support) }
        read = { _, _, _ in }
    }
}

/// The settings whose values go into one struct, in the order of the manual.
struct SettingList<Values: Sendable>: Sendable {
    let keys: [ConfigurationKey]
    private let settings: [Setting<Values>]

    init(defaults: Values, _ settings: [Setting<Values>]) {
        keys = settings.map { $0.key(defaults) }
        self.settings = settings
    }

    /// Reads the ordinary keys, which are in this section or below it.
    func read(_ section: ConfigurationSection, into values: inout Values) {
        for (setting, key) in zip(settings, keys) {
            var path = key.path.dropFirst(section.path.count)
            guard let name = path.popLast() else { continue }
            setting.read(path.reduce(section) { $0.section($1) }, name, &values)
        }
    }
}
