/// The names that a guest leaves to other sites. It gets "web-lab" in place of "web".
package struct YieldedNames {
    private let names: Set<DomainName>
    private let isOwn: (DomainName) -> Bool

    /// - Parameter isOwn: whether the guest claims a name already.
    package init(
        _ names: Set<DomainName> = [], isOwn: @escaping (DomainName) -> Bool = { _ in false }
    ) {
        self.names = names
        self.isOwn = isOwn
    }

    /// Whether it is this very name.
    func lists(_ name: DomainName) -> Bool { names.contains(name) }

    /// A new name with the first label of a yielded one counts too. When a domain changes, the
    /// guests of both sites come to the new name at once, and this one must not win the tie.
    func contains(_ name: DomainName) -> Bool {
        guard !names.isEmpty else { return false }
        return names.contains(name)
            || !isOwn(name) && names.contains { $0.firstLabelText == name.firstLabelText }
    }
}
