import FoundationEssentials

/// A small file of JSON that says which version of its format it has.
package protocol VersionedDocument: Codable, Sendable {
    /// The version that this program writes and the only one it reads.
    static var version: Int { get }
    /// The longest file that is read, in octets.
    static var maximumOctets: Int { get }
    /// The version that the file has.
    var version: Int { get }
    /// What is wrong with the content; `nil` if nothing is.
    var validationError: String? { get }
}

extension VersionedDocument {
    /// The text of the file, the same for equal documents.
    package var octets: [UInt8] {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes, .prettyPrinted]
        encoder.keyEncodingStrategy = .convertToSnakeCase
        do {
            return Array(try encoder.encode(self)) + [UInt8(ascii: "\n")]
        } catch {
            preconditionFailure("texts and whole numbers always have a JSON form: \(error)")
        }
    }

    /// Reads the content of the file `path`. Throws if it is damaged, of another version or wrong
    /// in itself.
    ///
    /// - Parameter remedy: what the error advises to do about a damaged file.
    package init(octets: [UInt8], path: String, remedy: String) throws(OperationError) {
        let decoder = JSONDecoder()
        decoder.keyDecodingStrategy = .convertFromSnakeCase
        let data = Data(octets)
        guard let found = try? decoder.decode(VersionMark.self, from: data) else {
            throw .damaged(path: path, reason: "not JSON with a version field", remedy: remedy)
        }
        guard found.version == Self.version else {
            throw .damaged(
                path: path, reason: "format \(found.version), this program knows \(Self.version)",
                remedy: "use the version of pipam that wrote it")
        }
        do {
            self = try decoder.decode(Self.self, from: data)
        } catch {
            throw .damaged(path: path, reason: "a field is missing or wrong", remedy: remedy)
        }
        if let validationError {
            throw .damaged(path: path, reason: validationError, remedy: remedy)
        }
    }

    /// Reads the file of that name; `nil` if there is none.
    package static func read(
        _ name: String, in directory: GuardedDirectory, remedy: String
    ) throws(OperationError) -> Self? {
        guard let content = try directory.read(name, maximumOctets: maximumOctets) else {
            return nil
        }
        return try Self(
            octets: content.octets, path: "\(directory.path)/\(name)", remedy: remedy)
    }
}

/// Decodes only a document's version, which is checked before the rest.
private struct VersionMark: Decodable {
    let version: Int
}
