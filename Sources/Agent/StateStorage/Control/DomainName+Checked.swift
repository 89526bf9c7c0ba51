package import Control
import InternationalNames
package import Inventory
import Records

extension DomainName {
    /// Reads a domain for guests' names, and refuses any other text.
    package static func checkedGuestDomain(_ domain: String) throws(ControlError) -> DomainName {
        try ControlError.refuseWords(in: domain)
        let ascii = (try? InternationalName.ascii(domain)) ?? domain
        guard case .success = GivenName.read(ascii),
            let name = DomainName(ascii.asciiLowercased),
            ![DomainName.inAddrArpa, .ip6Arpa].contains(where: {
                name.isAtOrBelow($0) || $0.isAtOrBelow(name)
            })
        else {
            throw .invalid(
                "\"\(domain)\" is not a domain for guests' names",
                remedy: "give one such as lab.example.com")
        }
        return name
    }
}
