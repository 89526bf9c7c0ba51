/// Wraps text for a terminal.
package enum Prose {
    /// The maximum line width. Longer lines are hard to read, even if the terminal has room.
    private static let widest = 100

    /// Wraps a paragraph to `width`, if given, and ends it with a newline. The text must not
    /// contain a shell command, which could not be pasted once it is split over two lines.
    ///
    /// - Parameter hanging: how much further the lines after the first are indented.
    package static func paragraph(
        _ text: String, indentation: Int = 0, hanging: Int = 0,
        width: Int? = TableLayout.current.width
    ) -> String {
        let words = text.split(separator: " ", omittingEmptySubsequences: false).map(String.init)
        return paragraph(pieces: words, indentation: indentation, hanging: hanging, width: width)
    }

    /// A paragraph of pieces that each stay on one line, such as words and whole commands.
    package static func paragraph(
        pieces: [String], indentation: Int = 0, hanging: Int = 0,
        width: Int? = TableLayout.current.width
    ) -> String {
        let pieces = pieces.map(\.printable)
        let text = pieces.joined(separator: " ")
        let margin = String(repeating: " ", count: indentation)
        guard let room = width.map({ min($0, widest) - indentation }), text.count > room else {
            return margin + text + "\n"
        }
        let gap = "\n" + margin + String(repeating: " ", count: hanging)
        return margin + lines(of: pieces, width: room - hanging).joined(separator: gap) + "\n"
    }

    /// Fills lines with words. A word that is too long gets a line of its own.
    package static func lines(of words: [some StringProtocol], width: Int) -> [String] {
        var lines: [String] = []
        for word in words {
            if let last = lines.last, last.count + 1 + word.count <= width {
                lines[lines.count - 1] += " \(word)"
            } else {
                lines.append(String(word))
            }
        }
        return lines
    }
}
