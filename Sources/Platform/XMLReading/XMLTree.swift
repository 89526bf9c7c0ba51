/// An element of an XML document, with the elements below it.
package struct XMLTree: Sendable {
    package let name: String
    /// The line of its start tag; the first is 1.
    package let line: Int
    /// The value of the attribute by which other elements refer to it.
    package let id: String?
    /// The text before its end tag.
    package private(set) var text = ""
    package private(set) var children: [XMLTree] = []

    /// The most elements that are kept.
    package static let elementLimit = 2_000_000

    /// Reads the outermost elements that have one of these names, and keeps nothing else. `nil` if
    /// they hold more than `elementLimit` elements.
    package static func sections(named names: Set<String>, in octets: [UInt8], idAttribute: String)
        throws(XMLReader.Mistake) -> [XMLTree]?
    {
        var sections: [XMLTree] = []
        var open: [XMLTree] = []
        var count = 0
        try XMLReader.readWithLines(octets) { event, line in
            guard count <= elementLimit else { return }
            switch event {
            case .start(let name, let attributes):
                guard !open.isEmpty || names.contains(name) else { return }
                open.append(XMLTree(name: name, line: line, id: attributes[idAttribute]))
                count += 1
            case .end(_, let text):
                guard var element = open.popLast() else { return }
                element.text = text
                guard let parent = open.indices.last else { return sections.append(element) }
                open[parent].children.append(element)
            }
        }
        return count <= elementLimit ? sections : nil
    }

    /// The elements at the end of a path of names below this one.
    package subscript(path: String...) -> [XMLTree] {
        path.reduce([self]) { found, name in
            found.flatMap { $0.children.filter { $0.name == name } }
        }
    }
}
