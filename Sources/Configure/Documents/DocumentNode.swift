import GuardedFiles

/// A value of a configuration document, with its line. TOML, YAML and JSON are all converted to
/// this form.
package struct DocumentNode: Equatable, Sendable {
    /// The kinds of values.
    package enum Value: Equatable, Sendable {
        case string(String)
        case integer(Int64)
        case boolean(Bool)
        case list([DocumentNode])
        case table([DocumentEntry])
        /// An empty value: `key:` in YAML or `null` in JSON. The key counts as absent.
        case null
        /// A value that no key of ours accepts, such as a date; the text names its kind.
        case unsupported(String)
    }

    package var value: Value
    /// The line where the value begins; the first is 1.
    package var line: Int

    package init(_ value: Value, line: Int) {
        self.value = value
        self.line = line
    }

    /// The value as an error message names it: `the text "ten"`, `the number 7`.
    package var summary: String {
        switch value {
        case .string(let text): "the text \"\(text.prefix(40))\""
        case .integer(let number): "the number \(number)"
        case .boolean(let flag): "\(flag)"
        case .list, .table, .null, .unsupported: kindName
        }
    }

    /// The value of a key; `nil` if there is none, or if this is no table.
    package subscript(_ key: String) -> DocumentNode? {
        guard case .table(let entries) = value else { return nil }
        return entries.first { $0.key == key }?.node
    }

    /// The kind of value, for error messages: the value may be a secret at the wrong key.
    package var kindName: String {
        switch value {
        case .string: "a string"
        case .integer: "a number"
        case .boolean: "true or false"
        case .list: "a list"
        case .table: "a table"
        case .null: "nothing"
        case .unsupported(let kind): kind
        }
    }
}

/// A key of a table with its value.
package struct DocumentEntry: Equatable, Sendable {
    /// The key as it is written.
    package var key: String
    /// The line of the key; the first is 1.
    package var line: Int
    /// The value of the key.
    package var node: DocumentNode

    package init(key: String, line: Int, node: DocumentNode) {
        self.key = key
        self.line = line
        self.node = node
    }
}

/// A document that is not valid TOML, YAML or JSON.
package struct DocumentError: Error, Equatable {
    /// The line where reading stopped; the first is 1.
    package let line: Int
    /// What is wrong there, as a phrase to follow a colon.
    package let reason: String
    /// Whether the document exceeds a limit, and may well be valid.
    package let isLimit: Bool

    package init(line: Int, reason: String, isLimit: Bool = false) {
        self.isLimit = isLimit
        self.line = line
        self.reason = reason
    }
}

/// The formats of a configuration document.
package enum DocumentFormat: String, CaseIterable, Sendable {
    case toml, yaml, json

    /// Chooses the format by the file's extension; TOML if the extension is unknown.
    package init(path: String) {
        let ending = path.split(separator: ".").last?.lowercased() ?? ""
        switch ending {
        case "yaml", "yml": self = .yaml
        case "json": self = .json
        default: self = .toml
        }
    }

    /// Reads a document in UTF-8 whose root is a table.
    package func read(_ bytes: [UInt8]) throws(DocumentError) -> DocumentNode {
        let bytes = SavedText.unmarked(bytes)
        _ = try DocumentText.text(of: bytes)
        do {
            return switch self {
            case .toml: try TOMLDocument.readAsWritten(bytes)
            case .yaml: try YAMLDocument.read(bytes)
            case .json: try YAMLDocument.readJSON(bytes)
            }
        } catch {
            let lines = bytes.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
            let fence = lines.firstIndex(where: SavedText.beginsWithFence)
            guard let fence, fence + 1 == error.line || SavedText.beginsWithFence(bytes[...])
            else { throw error }
            throw DocumentError(
                line: fence + 1,
                reason: "a Markdown fence is no setting; remove the lines with three backticks")
        }
    }
}

/// Checks of the text before a parser in C or C++ reads it.
enum DocumentText {
    /// The octets as text. Throws if they are not UTF-8, or contain a NUL, which ends a C string
    /// and would hide the rest.
    package static func text(of bytes: [UInt8]) throws(DocumentError) -> String {
        if let fault = TextFile.fault(in: bytes) {
            throw DocumentError(line: fault.line, reason: "\(fault.cause); \(TextFile.remedy)")
        }
        return String(decoding: bytes, as: UTF8.self)
    }
}
