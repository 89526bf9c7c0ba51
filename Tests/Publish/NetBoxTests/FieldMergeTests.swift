import ForeignInventory
import Testing

@testable import NetBox

/// Who owns a field.
@Suite struct FieldMergeTests {
    @Test func aFieldIsOursAsLongAsItSaysWhatWeWrote() {
        let merge = FieldMerge<NetBoxField>(
            current: [.vcpus: "2", .comments: "hers", .memory: "4"],
            wanted: [.vcpus: "4", .comments: "ours", .memory: "4", .status: "active"],
            written: ["vcpus": "2", "comments": "before"])
        #expect(merge.writes == [.vcpus: "4", .status: "active"])
        #expect(merge.kept == [.comments])
        #expect(
            merge.written
                == ["vcpus": "4", "comments": "before", "memory": "4", "status": "active"])
    }

    @Test func whatWasEmptiedStaysEmptyButForPrimaryAddresses() {
        let merge = FieldMerge<NetBoxField>(
            current: [:], wanted: [.comments: "ours", .primary4: "10.0.0.1"],
            written: ["comments": "ours", "primary_ip4": "10.0.0.9"])
        #expect(merge.writes == [.primary4: "10.0.0.1"] && merge.kept == [.comments])
    }

    @Test func longTextsAreRememberedByTheirHash() {
        let text = String(repeating: "notes ", count: 100)
        let first = FieldMerge<NetBoxField>(current: [:], wanted: [.comments: text], written: [:])
        #expect((first.written["comments"]?.count ?? 99) < 20)
        let second = FieldMerge<NetBoxField>(
            current: [.comments: text], wanted: [.comments: "new"], written: first.written)
        #expect(second.writes == [.comments: "new"])
    }

    @Test func tagsAreEachSomebodys() {
        let tags = TagMerge(
            current: ["hers", "old"], wanted: ["qemu", "gone", "hers"], written: "gone old")
        #expect(tags.added == ["qemu"] && tags.removed == ["old"])
        #expect(tags.result == ["hers", "qemu"] && tags.written == "gone qemu")
    }
}
