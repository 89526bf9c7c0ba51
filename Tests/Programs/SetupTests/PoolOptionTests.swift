import ArgumentParser
import Testing

@testable import pipamctl

/// "FIRST,LAST" is a range to DHCP servers, and two addresses to pipam.
@Suite struct PoolOptionTests {
    @Test(arguments: ["--dhcp", "--range"], ["10.0.5.2,10.0.5.199", "10.0.5.199, 10.0.5.2"])
    func twoEndsAreRefusedWithBothSpellings(option: String, value: String) throws {
        let error = try #require(throws: (any Error).self) {
            try Networks.Properties.parse([option, value])
        }
        let message = Networks.Properties.message(for: error)
        #expect(message.contains("\(option) 10.0.5.2-10.0.5.199"))
        #expect(message.contains("\(option) 10.0.5.2 \(option) 10.0.5.199"))
    }

    @Test(arguments: [
        "--dhcp 10.0.5.2 --dhcp 10.0.5.199", "--dhcp 10.0.4.255,10.0.5.0",
        "--reserved 10.0.5.2,10.0.5.199", "--range 10.0.5.2,10.0.5.9,10.0.5.20",
        "--range 10.0.5.2,10.0.5.9-10.0.5.20",
    ])
    func otherListsAreAccepted(options: String) throws {
        _ = try Networks.Properties.parse(options.split(separator: " ").map(String.init))
    }
}
