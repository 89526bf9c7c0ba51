import Documents
package import Inventory

/// Parses the `pipam` block in a guest's notes. People without rights in pipam can write notes, so
/// the only outcome is settings or a message about what is wrong.
package enum GuestNotes {
    /// The longest notes that are read, in octets of UTF-8. Proxmox allows 8,192 characters, older
    /// versions more.
    package static let maximumOctets = 65_536
    /// The most aliases of one guest.
    package static let maximumAliases = 32
    /// The most networks that one guest's notes may map to a domain.
    package static let maximumMappings = 32
    /// The most tags in a guest's `pipam` block.
    package static let maximumTags = 64
    /// The longest tag, in octets.
    package static let maximumTagOctets = 128

    /// The settings parsed from a guest's notes, or the mistake in them.
    package struct ParseResult: Equatable, Sendable {
        /// The settings; none if there is no block, or it has a mistake.
        package var settings = GuestSettings()
        /// The mistake in the block, with its line in the notes; `nil` if there is none.
        package var problem: String?
    }

    /// Reads notes as Proxmox's API returns them. A block with a mistake is ignored as a whole,
    /// since half of the settings may be worse than none. But if the guest asks to be ignored, it
    /// is, whatever else is wrong.
    package static func read(_ notes: String) -> ParseResult {
        // Files from Windows may begin with a byte order mark.
        let marked = notes.utf8.starts(with: [0xEF, 0xBB, 0xBF])
        let text = SavedText.plain(Array(notes.utf8.dropFirst(marked ? 3 : 0)))
        let blocks = FencedBlocks.find(in: text).filter(\.isPipamBlock)
        guard let block = blocks.first else {
            guard notes.utf8.count <= maximumOctets else { return ParseResult(problem: tooLong) }
            return MisplacedSettings.read(notes)
        }
        var reading: ParseResult
        if notes.utf8.count > maximumOctets {
            reading = ParseResult(problem: tooLong)
        } else if blocks.count > 1 {
            reading = ParseResult(
                problem: "line \(blocks[1].firstLine - 1): a second pipam block; merge the two")
        } else {
            reading = read(block)
        }
        if reading.problem != nil || IgnoreFallback.fenceAsksToIgnore(of: block),
            blocks.contains(where: IgnoreFallback.asksToIgnore)
        {
            reading.settings.isIgnored = true
        }
        if notes.utf8.count <= maximumOctets,
            MisplacedSettings.hasIgnoreSetting(in: text, beside: blocks)
        {
            reading.settings.isIgnored = true
        }
        return reading
    }

    private static let tooLong = "the notes are longer than \(maximumOctets) bytes"

    private static func read(_ block: FencedBlocks.Block) -> ParseResult {
        do {
            let document = try document(block.content)
            return ParseResult(settings: try GuestSettingsDecoder.settings(of: document))
        } catch {
            let line = block.firstLine + error.line - 1
            return ParseResult(problem: "line \(line): \(error.reason)")
        }
    }

    /// Parses a block as TOML, or else as YAML, which Proxmox's own files resemble. If both fail,
    /// throws the TOML error.
    private static func document(_ content: [UInt8]) throws(DocumentError) -> DocumentNode {
        do {
            return try TOMLDocument.readAsWritten(content)
        } catch {
            if let document = try? YAMLDocument.read(content), case .table = document.value {
                return document
            }
            throw error
        }
    }
}
