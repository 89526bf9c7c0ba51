import JSON
import Planning

/// Settings of a zone that matter when it is written to.
struct ZoneDetails: Hashable {
    let isSigned: Bool
    /// Each PATCH rectifies the zone; false also if only the server's default says so.
    let rectifies: Bool
    /// How its serial moves when the API changes it, `soa_edit_api`; empty if it does not.
    private let serialPolicy: String
    /// The zone's `soa_edit`, which the policy `SOA-EDIT` applies.
    private let soaEdit: String

    /// Policies that give each change a higher serial.
    private static let movingPolicies: Set = ["DEFAULT", "INCREASE", "EPOCH", "SOA-EDIT-INCREASE"]
    /// The `soa_edit` values that raise the serial with each change under the policy `SOA-EDIT`.
    /// The others follow the calendar.
    private static let movingEdits: Set = ["EPOCH", "INCREMENT-WEEKS"]

    /// Reads the answer of `GET /zones/{id}`.
    init(_ document: JSONValue) {
        isSigned = document["dnssec"]?.flag ?? false
        rectifies = document["api_rectify"]?.flag ?? false
        serialPolicy = (document["soa_edit_api"]?.text ?? "").uppercased()
        soaEdit = (document["soa_edit"]?.text ?? "").uppercased()
    }

    /// PowerDNS gives the zone a higher serial with each change through the API. With an empty or
    /// unknown policy it leaves it as it is, and says so in its log at most.
    var movesSerial: Bool {
        Self.movingPolicies.contains(serialPolicy)
            || serialPolicy == "SOA-EDIT" && Self.movingEdits.contains(soaEdit)
    }

    /// The serial is the time of the change in seconds.
    var serialsAreSeconds: Bool {
        serialPolicy == "EPOCH" || serialPolicy == "SOA-EDIT" && soaEdit == "EPOCH"
    }
}

/// Settings of a zone that its details do not show, or do not distinguish from defaults.
struct ZoneMetadata: Hashable {
    /// PATCH rectifies; `nil` where nothing is set and the server's default holds.
    let rectifies: Bool?
    /// Its signatures were made elsewhere.
    let isPresigned: Bool

    /// Reads the answer of `GET /zones/{id}/metadata`. `path` is for the error's text.
    init(_ document: JSONValue, of path: String) throws(ProviderError) {
        guard let entries = document.elements else {
            throw ProviderError(malformed: "GET \(path)/metadata", at: "no list")
        }
        let value = { (kind: String) in
            entries.first { $0["kind"]?.text == kind }?["metadata"]?.elements?.first?.flag
        }
        rectifies = value("API-RECTIFY")
        isPresigned = value("PRESIGNED") ?? false
    }
}
