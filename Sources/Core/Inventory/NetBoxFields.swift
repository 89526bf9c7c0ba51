/// The values that `ipam.netbox.fields` may have.
package enum NetBoxFields {
    /// The field that gets the guests' notes.
    package static let notes = "comments"
    package static let all = [
        "name", "status", "device", "vcpus", "memory", "disk", "tags", notes, "primary_ip",
        "enabled", "vlan", "dns_name",
    ]
    /// Those that are written without the setting. People keep passwords in the notes.
    package static let usual = all.filter { $0 != notes }
}
