import CExpat
import Glibc

/// Reads an XML document with expat. Names lose the prefixes of their namespaces.
package final class XMLReader {
    /// A tag.
    package enum Event {
        case start(String, Attributes)
        /// The end of an element, with the text since the tag before.
        case end(String, text: String)
    }

    /// The attributes of a tag. They can be read only while its event is handled.
    package struct Attributes {
        /// Names and values in turn, up to a null pointer.
        fileprivate let pairs: UnsafeMutablePointer<UnsafePointer<CChar>?>

        /// The value of an attribute; `nil` if the tag does not have it.
        package subscript(name: String) -> String? {
            var pair = pairs
            while let key = pair[0], let value = pair[1] {
                if XMLReader.localName(key) == name { return String(cString: value) }
                pair += 2
            }
            return nil
        }
    }

    /// The document is malformed, nested too deeply, or has a DTD, whose entities could make it
    /// larger than it is.
    package struct Mistake: Error {
        /// Where reading stopped; the first line is 1.
        package let line: Int
        /// Whether it exceeds `depthLimit`.
        package var isTooDeep = false
    }

    private let parser: XML_Parser
    private let handle: (Event, _ line: Int) -> Void
    private var text: [UInt8] = []
    private var depth = 0
    private var isTooDeep = false

    /// How deep elements may be nested.
    package static let depthLimit = 64

    private var line: Int { Int(clamping: XML_GetCurrentLineNumber(parser)) }

    /// Passes each tag to `handle`. Returns false if the document has a `Mistake`.
    package static func read(_ octets: [UInt8], handle: @escaping (Event) -> Void) -> Bool {
        (try? readWithLines(octets) { event, _ in handle(event) }) != nil
    }

    /// Passes each tag to `handle` with its line, the first of which is 1.
    package static func readWithLines(
        _ octets: [UInt8], handle: @escaping (Event, _ line: Int) -> Void
    )
        throws(Mistake)
    {
        guard let count = Int32(exactly: octets.count), let parser = XML_ParserCreate(nil) else {
            throw Mistake(line: 1)
        }
        let reader = XMLReader(parser, handle: handle)
        defer { withExtendedLifetime(reader) { XML_ParserFree(parser) } }
        XML_SetUserData(parser, Unmanaged.passUnretained(reader).toOpaque())
        XML_SetElementHandler(
            parser, { XMLReader.at($0)?.start($1, $2) }, { XMLReader.at($0)?.end($1) })
        XML_SetCharacterDataHandler(parser) {
            XMLReader.at($0)?.text += UnsafeRawBufferPointer(start: $1, count: Int($2))
        }
        XML_SetStartDoctypeDeclHandler(parser) { data, _, _, _, _ in XMLReader.at(data)?.stop() }
        let status = octets.withUnsafeBytes {
            XML_Parse(parser, $0.baseAddress?.assumingMemoryBound(to: CChar.self), count, 1)
        }
        guard status == XML_STATUS_OK else {
            throw Mistake(line: reader.line, isTooDeep: reader.isTooDeep)
        }
    }

    private init(_ parser: XML_Parser, handle: @escaping (Event, Int) -> Void) {
        self.parser = parser
        self.handle = handle
    }

    /// Recovers the reader from the user data pointer of an expat callback.
    private static func at(_ data: UnsafeMutableRawPointer?) -> XMLReader? {
        data.map { Unmanaged<XMLReader>.fromOpaque($0).takeUnretainedValue() }
    }

    private func stop() { XML_StopParser(parser, 0) }

    private func start(
        _ name: UnsafePointer<CChar>?, _ pairs: UnsafeMutablePointer<UnsafePointer<CChar>?>?
    ) {
        depth += 1
        isTooDeep = depth > Self.depthLimit
        guard !isTooDeep, let name, let pairs else { return stop() }
        text.removeAll(keepingCapacity: true)
        handle(.start(Self.localName(name), Attributes(pairs: pairs)), line)
    }

    private func end(_ name: UnsafePointer<CChar>?) {
        depth -= 1
        guard let name else { return }
        handle(.end(Self.localName(name), text: String(decoding: text, as: UTF8.self)), line)
        text.removeAll(keepingCapacity: true)
    }

    private static func localName(_ name: UnsafePointer<CChar>) -> String {
        String(
            cString: strrchr(name, Int32(UInt8(ascii: ":"))).map { UnsafePointer($0 + 1) } ?? name)
    }
}
