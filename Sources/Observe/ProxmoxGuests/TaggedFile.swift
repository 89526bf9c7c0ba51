package import Inventory

/// A guest's tags as read from its configuration file, and whether they can be rewritten safely.
package struct TaggedFile: Sendable {
    /// How long a file has to be unchanged before pipam writes. A write makes the next save of a
    /// person or of Terraform fail, if they have read the file before.
    package static let restSeconds: Int64 = 60

    /// The tags that have pipam's form.
    package let addressTags: Set<AddressTag>
    /// Why Proxmox would refuse a write, or change more than tags; `nil` if it would not.
    package let obstacle: String?
    /// A template's address tags may be removed, but it gets none.
    package let isTemplate: Bool
    private let tags: [String]

    package init(_ octets: [UInt8]) {
        let values = GuestConfigurationFile.wholeValues(in: octets)
        addressTags = AddressTag.all(in: values["tags"] ?? "")
        tags = TagList.words(values["tags"] ?? "")
        isTemplate = values["template"].flatMap(Flag.read) == true
        obstacle =
            if let lock = values["lock"] {
                "Proxmox has locked it (\(lock.oneLine))"
            } else if GuestConfigurationFile.hasPendingChanges(octets) {
                "it has pending changes in Proxmox, which a write could apply"
            } else if TagList.words(values["hotplug"] ?? "").contains("cloudinit") {
                "its hotplug option has cloudinit, so a write could rebuild its cloud-init drive"
            } else {
                nil
            }
    }

    /// The guest's tags with these address tags in place of the present ones. A datacenter may
    /// show tags in the order of the file, so a new one takes the place of one that goes.
    package func tags(with wanted: Set<AddressTag>) -> [String] {
        var new = wanted.subtracting(addressTags).texts[...]
        let placed = tags.compactMap { text -> String? in
            guard let tag = AddressTag(tag: text), !wanted.contains(tag) else { return text }
            return new.popFirst()
        }
        return placed + new
    }

    /// Where Proxmox keeps a guest's file.
    package static func path(of vmid: UInt32, _ kind: Guest.Kind, on node: String) -> String {
        "/etc/pve/" + GuestConfigurationFile.name(of: vmid, kind, on: node)
    }

    /// Whether a file that was changed at that time may be written now. A time far ahead is that of
    /// a clock which has been set back since.
    package static func hasRested(since changed: Int64, at now: Int64) -> Bool {
        abs(now - changed) > restSeconds
    }
}
