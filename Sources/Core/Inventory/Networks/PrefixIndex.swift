/// Finds the elements of a list by their prefixes, with a binary search. Results keep the order of
/// the list, so that a look-up returns the same as a filter.
package struct PrefixIndex<Element: Sendable>: Sendable {
    private var elements: [Element] = []
    private var tree = PrefixTree([])

    package init() {}

    /// Indexes elements by their prefixes, which may be nested or equal.
    package init(_ elements: [Element], prefix: (Element) -> (CIDR, RoutingDomain)) {
        self.elements = elements
        tree = PrefixTree(elements.map { PrefixTree.Span(prefix($0)) })
    }

    /// Indexes elements by single addresses.
    package init(_ elements: [Element], address: (Element) -> ScopedAddress) {
        self.elements = elements
        tree = PrefixTree(elements.map { PrefixTree.Span(address($0)) })
    }

    /// The elements whose prefix contains an address.
    package func containing(_ address: ScopedAddress) -> [Element] {
        tree.positions(overlapping: PrefixTree.Span(address)).map { elements[$0] }
    }

    /// The elements that contain a prefix or lie inside it.
    package func overlapping(_ prefix: CIDR, in routingDomain: RoutingDomain) -> [Element] {
        tree.positions(overlapping: PrefixTree.Span((prefix, routingDomain))).map { elements[$0] }
    }
}

extension PrefixIndex<Network> {
    /// Indexes networks by their own prefixes.
    package init(_ networks: [Network]) {
        self.init(networks, prefix: { ($0.prefix, $0.routingDomain) })
    }
}

/// Prefixes in address order, each linked to the next one around it. Not generic, since generic
/// code is not specialised for other modules.
private struct PrefixTree {
    /// A prefix or a single address, as a range of integers in its address space.
    struct Span {
        let space: AddressSpace
        let numbers: ClosedRange<UInt128>

        init(_ scoped: (prefix: CIDR, domain: RoutingDomain)) {
            space = AddressSpace(scoped.domain, family: scoped.prefix.network.family)
            numbers = scoped.prefix.numbers
        }

        init(_ scoped: ScopedAddress) {
            space = AddressSpace(scoped)
            numbers = scoped.address.number...scoped.address.number
        }
    }

    private struct Node {
        let first: UInt128
        let last: UInt128
        let position: Int
        /// The index of the nearest node that contains this one; -1 if none does.
        var parent = -1
    }

    private var spaces: [AddressSpace: [Node]] = [:]

    init(_ spans: [Span]) {
        for (position, span) in spans.enumerated() {
            let first = span.numbers.lowerBound
            let last = span.numbers.upperBound
            spaces[span.space, default: []].append(
                Node(first: first, last: last, position: position))
        }
        spaces = spaces.mapValues { unsorted in
            var nodes = unsorted.sorted { ($0.first, $1.last) < ($1.first, $0.last) }
            for index in nodes.indices {
                var parent = index - 1
                while parent >= 0, nodes[parent].last < nodes[index].first {
                    parent = nodes[parent].parent
                }
                nodes[index].parent = parent
            }
            return nodes
        }
    }

    /// The sorted indexes, in the original list, of the prefixes that overlap `span`.
    func positions(overlapping span: Span) -> [Int] {
        guard let nodes = spaces[span.space] else { return [] }
        let first = span.numbers.lowerBound
        let last = span.numbers.upperBound
        let start = nodes.partitionPoint { $0.first < first }
        var found = nodes[start...].prefix { $0.first <= last }.map(\.position)
        // Prefixes nest, so an earlier one that reaches this far contains all nodes in between.
        var outer = start - 1
        while outer >= 0 {
            if nodes[outer].last >= first { found.append(nodes[outer].position) }
            outer = nodes[outer].parent
        }
        found.sort()
        return found
    }
}
