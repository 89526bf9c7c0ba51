package import Inventory

extension Endpoint {
    /// Parses an endpoint from a listener's status: "10.0.0.1:853 TLS", "https://10.0.0.1:8443".
    package init?(listener text: String) {
        guard let place = text.split(separator: "/").last?.prefix(while: { $0 != " " }) else {
            return nil
        }
        self.init(String(place), defaultPort: 0)
    }
}
