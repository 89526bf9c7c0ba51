import FoundationEssentials

/// Messages as JSON: names in snake case and sorted, so that equal messages have equal texts.
package enum JSONText {
    /// Encodes a message as one line of JSON, including the newline.
    package static func encode(_ message: some Encodable) throws(ControlError) -> [UInt8] {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        encoder.keyEncodingStrategy = .convertToSnakeCase
        do {
            return Array(try encoder.encode(message)) + [UInt8(ascii: "\n")]
        } catch {
            throw .broken(
                "a message cannot be written as JSON: \(error)",
                remedy: "report this as a bug in pipam")
        }
    }

    /// Reads a message of an agent, which may have another version: unknown fields are ignored.
    package static func decode<Message: Decodable>(
        _ type: Message.Type, from octets: [UInt8]
    ) throws(ControlError) -> Message {
        let decoder = JSONDecoder()
        decoder.keyDecodingStrategy = .convertFromSnakeCase
        do {
            return try decoder.decode(type, from: Data(octets))
        } catch {
            throw .broken(
                "cannot read the agent's answer: \(error)",
                remedy: "use the same version of pipamctl and pipam")
        }
    }
}
