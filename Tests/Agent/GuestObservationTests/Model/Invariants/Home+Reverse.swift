import ClusterState
import Inventory
import Zones

/// Forward and reverse agree, and no alias leads nowhere unreported.
extension Home {
    mutating func checkThatForwardAndReverseAgree(_ answers: Answers) throws {
        // The router answers for its own records: pipam publishes them as they are written.
        for line in answers.records("PTR") where !books.routers.contains(line) {
            let address =
                DomainName(line.owner).flatMap { IPAddress(reverseName: $0) }.map { "\($0)" } ?? ""
            exercised.insert("reverse name")
            try require(
                answers.addresses(of: line.value).contains(address) || answers.tell(of: line.value),
                .forwardAndReverseAgree,
                "\(address) is called \(line.value), which does not lead back")
        }
        for line in answers.records("A") where !books.routers.contains(line) {
            // records.md: a record that is no entry's gets no reverse name.
            let isOfEntry = notebook.lines.contains(.init("entry \(line.value)", line.owner))
            guard isOfEntry || !notebook.lines.contains(line), let address = IPAddress(line.value),
                !address.isInRack || books.rack != nil
            else { continue }
            // address-rules.md: nor does a guest at an address that was claimed for another MAC
            // address.
            if books.rack?.placed[.reservation]?.map(IPAddress.rack) == [address] { continue }
            try require(
                !answers["\(DomainName(reverseOf: address))", "PTR"].isEmpty
                    || answers.tell(of: address),
                .forwardAndReverseAgree, "\(line) has no reverse name")
        }
        for line in answers.records("CNAME") where answers.addresses(of: line.owner).isEmpty {
            exercised.insert("alias without a target")
            try require(
                answers.tell(of: line.owner) || answers.tell(of: line.value),
                .forwardAndReverseAgree,
                "\(line) leads nowhere, and no problem says so")
        }
    }
}
