import Inventory
import Testing

/// How people write sites, and their guests and hosts.
@Suite struct SiteIDTests {
    @Test(arguments: ["", "1st", "-lab", "lab-", "my lab", "lab.eu", "büro", "lab:1"])
    func aSiteIsALabelThatBeginsWithALetter(text: String) {
        #expect(SiteID(text) == nil)
    }

    @Test func aBareNumberOrNameMeansTheUsualSite() throws {
        let lab = try #require(SiteID("lab"))
        let texts = ["100", "Office:100", "lab:", ":100", "lab:web", "fd00::100", "lab:1:2"]
        #expect(
            texts.map { VMID($0, usual: lab)?.description } == [
                "lab:100", "office:100", nil, nil, nil, nil, nil,
            ])
        #expect(
            ["pve", "office:pve"].map { "\(HostID($0, usual: lab))" } == ["lab:pve", "office:pve"])
        #expect(VMID("100")?.description == "100" && "\(HostID("pve", usual: .lone))" == "pve")
    }

    @Test func theLongestLabelMakesRoomForTheLongestSite() throws {
        let name = String(repeating: "s", count: SiteID.nameLimitOctets)
        let label = try #require(HostLabel(String(repeating: "a", count: 63)))
        let marked = label.marked(with: try #require(SiteID(name)))
        #expect(marked.text.count == 63 && marked.text.hasSuffix("a-\(name)"))
        #expect(SiteID(name + "s") == nil)
    }
}
