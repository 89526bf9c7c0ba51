import Control
import ControlServing

/// What a route checks, as JSON for Tests/Reference.
struct RouteDescription: Encodable {
    private let method: String
    private let path: String
    private let remote: String
    private let root: Bool
    private let stale: Bool?
    private let upload: Int?
    private let fields: [[String: FieldValue]]

    init(_ route: Route) {
        let endpoint = route.endpoint
        method = endpoint.method
        path = endpoint.path
        remote = endpoint.remote.rawValue
        root = endpoint.access == .root
        stale = endpoint.reading.map { $0 == .stale }
        upload = route.uploadLimit
        fields = route.parameters.map { parameter in
            let (rule, bounds) = Self.parts(of: parameter.rule)
            var field = bounds.mapValues { FieldValue.number(Int128($0)) }
            field["name"] = .text(parameter.name)
            field["place"] = .text(parameter.place.rawValue)
            field["rule"] = .text(rule)
            field["required"] = .flag(parameter.isRequired)
            field["default"] = parameter.defaultValue
            return field
        }
    }

    private static func parts(of rule: FieldRule) -> (name: String, bounds: [String: Int]) {
        switch rule {
        case .flag, .addressRange: ("\(rule)", [:])
        case .word: ("word", [:])
        case .number(let range):
            ("number", ["minimum": Int(range.lowerBound), "maximum": Int(range.upperBound)])
        case .text(let octets): ("text", ["length": octets])
        case .lookup(let octets): ("lookup", ["length": octets])
        case .phrase(let octets): ("phrase", ["length": octets])
        case .texts(let count, let length), .names(let count, let length):
            ("texts", ["count": count, "length": length])
        case .name, .typedName, .domainName: ("\(rule)", ["length": FieldRule.maximumNameOctets])
        case .recordType: ("\(rule)", ["length": FieldRule.maximumTypeOctets])
        case .address: ("\(rule)", ["length": FieldRule.maximumAddressOctets])
        case .network: ("\(rule)", ["length": FieldRule.maximumNetworkOctets])
        }
    }
}
