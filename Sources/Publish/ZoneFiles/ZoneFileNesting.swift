import Inventory

/// The files that a text was put together from. The sender of a zone file replaces each $INCLUDE
/// line by `$FILE name [origin]`, the other file, and `$ENDFILE`.
struct ZoneFileNesting {
    private struct File {
        let name: String
        /// The line of `$FILE` in the whole text; 0 for the outermost file.
        let start: Int
        /// How many lines of files within it were read.
        var insertedLines = 0
        /// The origin in effect before the include. It is restored afterwards, as is `owner`.
        let origin: DomainName
        let owner: DomainName?
    }

    private var files: [File]

    init(origin: DomainName) {
        files = [File(name: "", start: 0, origin: origin, owner: nil)]
    }

    mutating func begin(_ name: String, at line: Int, origin: DomainName, owner: DomainName?) {
        files.append(File(name: name, start: line, origin: origin, owner: owner))
    }

    /// Closes the innermost included file, and returns the origin and owner to restore; `nil` if
    /// none is open.
    mutating func end(at line: Int) -> (origin: DomainName, owner: DomainName?)? {
        guard files.count > 1, let file = files.popLast() else { return nil }
        files[files.count - 1].insertedLines += line - file.start
        return (file.origin, file.owner)
    }

    /// The line of the outermost file that a line of the whole text stands for.
    func line(of number: Int) -> Int {
        (files.count > 1 ? files[1].start : number) - files[0].insertedLines
    }

    /// A message prefix such as "hosts.inc, line 3: " for a line of the whole text; empty unless
    /// the line is from an included file.
    func place(of number: Int) -> String {
        guard files.count > 1, let file = files.last else { return "" }
        return "\(file.name), line \(number - file.start - file.insertedLines): "
    }
}
