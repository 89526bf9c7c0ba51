import Documents
import Inventory

/// Decides whether a guest asks to be ignored if its block cannot be read. In doubt it does: a
/// missing name is noticed, but a name that was published by mistake cannot be taken back.
enum IgnoreFallback {
    /// Whether a line, or a part of one, has the key `ignore` with a value other than no.
    static func asksToIgnore(_ block: FencedBlocks.Block) -> Bool {
        let text = String(decoding: block.content, as: UTF8.self)
        let lines = text.split(whereSeparator: \.isNewline) + [block.info.dropFirst("pipam".count)]
        return lines.contains { line in
            line.prefix { $0 != "#" }.split { "{},;".contains($0) }.contains(where: isIgnoreSetting)
        }
    }

    /// Whether the opening fence is "```pipam ignore", whatever is in the block.
    static func fenceAsksToIgnore(of block: FencedBlocks.Block) -> Bool {
        isIgnoreSetting(block.info.dropFirst("pipam".count))
    }

    /// Whether a fragment asks to ignore the guest, allowing for typos and synonyms.
    private static func isIgnoreSetting(_ part: Substring) -> Bool {
        let text = String(part.filter { !quotes.contains($0) }).withoutBlanksAround
        var part = String(text.drop { "-* ".contains($0) }).asciiLowercased
        // "pipam: ignore" is enough outside a block, so people write it inside one too.
        if part.hasPrefix("pipam") {
            part = String(part.dropFirst("pipam".count).drop { ".=: \t".contains($0) })
            if Bool(written: part) == false { return true }
        }
        guard let end = part.firstIndex(where: { "=: \t".contains($0) }) else {
            return part == "ignore" || ignoreSynonyms.contains(part)
        }
        let key = String(part[..<end])
        let value = String(part[end...].drop { "=: \t".contains($0) })
        let isDenied = Bool(written: value) == false || value == "0"
        if ignoreAntonyms.contains(key) { return isDenied }
        let isKey = EditDistance.nearest(to: key, among: GuestSettingsKey.all) == "ignore"
        return (isKey || ignoreSynonyms.contains(key)) && !isDenied
    }

    static let ignoreSynonyms: Set<String> = [
        "ignored", "hide", "hidden", "skip", "exclude", "excluded", "disable", "disabled",
    ]
    /// Keys that mean `ignore` when set to false, as in `publish = no`.
    static let ignoreAntonyms: Set<String> = [
        "dns", "enable", "enabled", "publish", "published", "visible",
    ]

    /// Quotation marks of keyboards and word processors.
    private static let quotes: Set<Character> = [
        "\"", "'", "\u{201C}", "\u{201D}", "\u{201E}", "\u{2018}", "\u{2019}",
    ]
}
