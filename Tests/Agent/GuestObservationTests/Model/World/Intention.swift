/// What the operator means by an edit, judged by his own books before he makes it.
struct Intention {
    /// What has to be there afterwards.
    var makes: Set<Notebook.Line> = []
    /// What has to be gone afterwards, unless it is made.
    var removes: (Notebook.Line) -> Bool = { _ in false }
    /// He knows of something that may be in the way. Otherwise pipam may not refuse.
    var mayBeRefused = false

    /// A network gets these values, such as "prefix 10.0.5.0/24".
    static func network(_ name: String, _ values: String...) -> Self {
        let words = values.map { $0.prefix { $0 != " " } }
        return Self(
            makes: Set(values.map { .init("network \(name)", $0) }),
            removes: {
                $0.subject == "network \(name)" && words.contains(where: $0.value.hasPrefix)
            })
    }
}
