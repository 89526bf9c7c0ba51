package import Inventory

/// Compares two values property by property, private ones too. It finds them by reflection, so a
/// new property is compared without anybody thinking of it.
struct StoredValues {
    /// The paths of properties that are not compared, such as `zones.origins`.
    var ignored: Set<String> = []

    /// The paths of dictionaries whose values are lists in no particular order.
    var unordered: Set<String> = []

    /// The most characters of a value in a description.
    private static let shownLimit = 600

    /// A description of the first difference at each path that has one.
    func differences<Value>(_ left: Value, _ right: Value) -> [String: String] {
        var found: [String: String] = [:]
        compare(left, right, at: [], key: "", into: &found)
        return found
    }

    private func compare(
        _ left: Any?, _ right: Any?, at labels: [String], key: String,
        into found: inout [String: String]
    ) {
        if let left = left as? any Equatable, left.isEqual(to: right) { return }
        let path = labels.joined(separator: ".")
        guard !ignored.contains(path), found[path] == nil else { return }
        if let left, let right, let pairs = parts(left, right, at: path) {
            for pair in pairs {
                compare(
                    pair.left, pair.right, at: labels + [pair.label].compactMap(\.self),
                    key: key + pair.key, into: &found)
            }
        } else if !isAlike(left, right, at: path) {
            let texts = [left, right].map { "\($0 ?? "nothing")".prefix(Self.shownLimit) }
            found[path] = "\(path)\(key): \(texts[0]) against \(texts[1])"
        }
    }

    /// The same part of two values: a property with its label, or an element with its key.
    private struct Pair {
        let left: Any?
        let right: Any?
        var label: String?
        var key = ""
    }

    /// `nil` for values that are compared as a whole.
    private func parts(_ left: Any, _ right: Any, at path: String) -> [Pair]? {
        let mirrors = [left, right].map { Mirror(reflecting: $0) }
        switch mirrors[0].displayStyle {
        case .dictionary:
            guard let left = left as? [AnyHashable: Any], let right = right as? [AnyHashable: Any]
            else { return nil }
            return Set(left.keys).union(right.keys).map {
                Pair(left: left[$0], right: right[$0], key: "[\($0)]")
            }
        case .struct, .tuple:
            return zip(mirrors[0].children, mirrors[1].children).map {
                Pair(left: $0.value, right: $1.value, label: $0.label)
            }
        case .collection, .optional:
            guard mirrors[0].children.count == mirrors[1].children.count, !unordered.contains(path)
            else { return nil }
            return zip(mirrors[0].children, mirrors[1].children).map {
                Pair(left: $0.value, right: $1.value)
            }
        default: return nil
        }
    }

    /// Whether two values that are not equal differ only in what has no meaning.
    private func isAlike(_ left: Any?, _ right: Any?, at path: String) -> Bool {
        guard let left, let right else {
            // An index may keep a key whose last element has gone.
            return path.hasSuffix(".numbers") && Self.isEmpty(left ?? right ?? 0)
        }
        guard unordered.contains(path) else { return false }
        let lists = [left, right].map { Mirror(reflecting: $0).children.map { "\($0.value)" } }
        return lists[0].sorted() == lists[1].sorted()
    }

    private static func isEmpty(_ value: Any) -> Bool {
        let mirror = Mirror(reflecting: value)
        return mirror.displayStyle != nil && mirror.children.allSatisfy { isEmpty($0.value) }
    }
}

extension Equatable {
    fileprivate func isEqual(to other: Any?) -> Bool {
        guard let other else { return false }
        return (other as? Self).map { $0 == self } ?? false
    }
}

/// The slots of an index depend on the order of its changes, so only its answers are compared.
extension AddressIndex: Equatable {
    package static func == (left: Self, right: Self) -> Bool {
        left.addresses.sorted() == right.addresses.sorted()
            && left.addresses.allSatisfy { left[$0] == right[$0] }
            && Set(left.usedSpaces) == Set(right.usedSpaces)
            && left.usedSpaces.allSatisfy { space in
                left.numbers(in: space).runs(in: 0 ... .max)
                    == right.numbers(in: space).runs(in: 0 ... .max)
            }
    }
}
