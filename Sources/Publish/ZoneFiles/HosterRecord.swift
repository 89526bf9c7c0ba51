package import Inventory
import Records

/// Proprietary records of DNS hosting services, such as ALIAS or URL, which appear in exported zone
/// files but which no other name server can serve.
package enum HosterRecord {
    /// Types that stand for the addresses of another name, for a web page or for a program.
    package static let types: Set<String> = [
        "ALIAS", "ANAME", "APEXALIAS", "APP", "DYNA", "DYNC", "FRAME", "FWD", "HTTPRED", "LUA",
        "POOL", "PZ", "RDR", "REDIRECT", "STEALTH", "URL", "URL301", "URL302", "URLFWD", "WR",
    ]
    /// The type numbers of PowerDNS's ALIAS and LUA, as `dig` prints them. Such records are kept,
    /// since secondaries may know them.
    static let numbers: Set<UInt16> = [65_401, 65_402]
    /// The reason shown for skipping a record of a proprietary type.
    private static let foreignType = "only your DNS provider knows this type"
    /// What cli53 and the Azure CLI write as the class of an ALIAS: `a 60 AWS ALIAS A lb.test. Z1`.
    private static let classes: Set<String> = ["AWS", "AZURE"]

    /// The message for a record that is skipped because its type is proprietary.
    package static func remark(on type: String, of owner: DomainName) -> String {
        "\(owner) \(type) is left out: \(foreignType); \(remedy(for: owner))"
    }

    static func remedy(for owner: DomainName) -> String {
        "add the addresses that it stands for: pipamctl record add \(owner) A ADDRESS"
    }

    /// Whether a word is the pseudo-class AWS or AZURE of an ALIAS record.
    static func isClass(_ word: String, before next: RecordWord?) -> Bool {
        classes.contains(word) && next?.text.uppercased() == "ALIAS"
    }

    /// Why a provider's proprietary record cannot be served; `nil` for an ordinary record.
    static func reason(_ type: String, _ data: ArraySlice<RecordWord>) -> String? {
        // A hosts file may have a line such as "192.0.2.1 app".
        guard let word = data.first else { return nil }
        if types.contains(type) { return foreignType }
        guard type == "A", word.text.utf8.last?.isDigit == false else {
            return nil
        }
        // GoDaddy has such words for its own pages: "Parked" and "WebsiteBuilder Site".
        let text = data.map(\.text).joined(separator: " ")
        let isPage = text.uppercased().contains("PARKED") || text.hasSuffix(" Site")
        return isPage ? "\"\(text)\" is a page of your DNS provider, not an address" : nil
    }
}
