package import Inventory

/// A guest's configuration file below `/etc/pve/nodes/{node}` (qm.conf(5), pct.conf(5)).
///
///     #notes, one line each, percent-encoded
///     net0: virtio=BC:24:11:AA:BB:01,bridge=vmbr0
///     [PENDING]              <- what follows waits for a restart, or is a snapshot's
///     [special:cloudinit]    <- what the cloud-init drive still has in place of the values above
package enum GuestConfigurationFile {
    /// The key under which `values` has the tags of the snapshot that `parent` names. A guest
    /// without a parent lacks it.
    package static let parentTagsKey = "parent.tags"

    /// What the keys begin with under which `values` has the NICs' values for the next start, as
    /// far as they differ from those in force. An empty value is one that goes.
    static let nextPrefix = "next."

    /// The file's path below `/etc/pve`.
    package static func name(of vmid: UInt32, _ kind: Guest.Kind, on node: String) -> String {
        "nodes/\(node)/\(kind == .qemu ? "qemu-server" : "lxc")/\(vmid).conf"
    }

    /// The values in force that `GuestConfiguration` reads, by key, the parent's tags, and the
    /// NICs' values for the next start. Nothing else leaves this function, since the file has
    /// passwords too.
    package static func values(in octets: [UInt8]) -> [String: String] {
        var values: [String: String] = [:]
        var notes: [String] = []
        var parent: String?
        let lines = octets.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        for line in lines.prefix(while: { !isHeading($0) }) {
            if line.first == UInt8(ascii: "#") {
                notes.append(decoded(line.dropFirst()))
            } else if let (key, value) = pair(line) {
                if key == "parent" { parent = value }
                guard isWanted(key) else { continue }
                values[key] = key == "description" ? value : value.cut(toOctets: Bounds.tags)
            }
        }
        if !notes.isEmpty {
            values["description"] = notes.joined(separator: "\n").cut(toOctets: Bounds.comment)
        }
        if let parent {
            let tags = section(parent, in: lines).last { $0.key == "tags" }?.value ?? ""
            values[parentTagsKey] = tags.cut(toOctets: Bounds.tags)
        }
        var next = values
        for (key, value) in section("PENDING", in: lines) + section("pve:pending", in: lines) {
            next[key] = value.cut(toOctets: Bounds.tags)
        }
        for (key, value) in section("special:cloudinit", in: lines) {
            if isCloudInitValue(key) { values[key] = value.cut(toOctets: Bounds.tags) }
            guard key == "added" else { continue }
            for added in value.split(separator: ",").map(\.trimmed) where isCloudInitValue(added) {
                values[added] = nil
            }
        }
        for key in Set(values.keys).union(next.keys)
        where (key == "cicustom" || isNumbered(key) || GuestDisks.isKey(key))
            && next[key] != values[key]
        {
            values[nextPrefix + key] = next[key] ?? ""
        }
        return values
    }

    /// All values before the first section, in their full length.
    static func wholeValues(in octets: [UInt8]) -> [String: String] {
        let lines = octets.split(separator: UInt8(ascii: "\n")).prefix { !isHeading($0) }
        return Dictionary(lines.compactMap(pair)) { _, last in last }
    }

    static func hasPendingChanges(_ octets: [UInt8]) -> Bool {
        octets.split(separator: UInt8(ascii: "\n")).filter(isHeading).contains { line in
            let heading = String(decoding: line, as: UTF8.self).trimmed.asciiLowercased
            return heading == "[pending]" || heading == "[pve:pending]"
        }
    }

    private static func section(_ name: String, in lines: [ArraySlice<UInt8>])
        -> [(key: String, value: String)]
    {
        let heading = "[\(name)]".utf8
        let rest = lines.drop { !$0.starts(with: heading) }.dropFirst()
        return rest.prefix { !isHeading($0) }.compactMap(pair)
    }

    private static func isHeading(_ line: ArraySlice<UInt8>) -> Bool {
        line.first == UInt8(ascii: "[")
    }

    /// Whether the key is `cicustom` or `ipconfigN`, whose changes take effect only when the
    /// cloud-init drive is regenerated.
    private static func isCloudInitValue(_ key: String) -> Bool {
        key == "cicustom" || key.hasPrefix("ipconfig") && isNumbered(key)
    }

    /// `key: value`; `nil` for anything else, such as a container's raw `lxc.` lines.
    private static func pair(_ line: ArraySlice<UInt8>) -> (key: String, value: String)? {
        guard let colon = line.firstIndex(of: UInt8(ascii: ":")) else { return nil }
        let key = line[..<colon]
        let isKey = key.allSatisfy { $0.isLetterOrDigit || $0 == UInt8(ascii: "_") }
        let value = String(decoding: line[(colon + 1)...], as: UTF8.self).trimmed
        guard isKey, !key.isEmpty, !value.isEmpty else { return nil }
        if key.elementsEqual("description".utf8) {
            return ("description", decoded(ArraySlice(value.utf8)))
        }
        return (String(decoding: key, as: UTF8.self), value)
    }

    private static let wanted: Set<String> = [
        "agent", "cicustom", "cores", "description", "hostname", "lock", "memory", "meta", "name",
        "smbios1", "sockets", "tags", "template", "vcpus",
    ]

    private static func isWanted(_ key: String) -> Bool {
        wanted.contains(key) || GuestDisks.isKey(key) || isNumbered(key)
    }

    /// Whether the key is `netN` or `ipconfigN`.
    private static func isNumbered(_ key: String) -> Bool {
        ["net", "ipconfig"].contains { prefix in
            guard key.hasPrefix(prefix) else { return false }
            let digits = key.utf8.dropFirst(prefix.utf8.count)
            return (1...2).contains(digits.count) && digits.allSatisfy(\.isDigit)
        }
    }

    /// Percent-decodes a line (PVE::Tools, decode_text); a `%` without two hex digits stays.
    private static func decoded(_ line: ArraySlice<UInt8>) -> String {
        guard line.contains(UInt8(ascii: "%")) else { return String(decoding: line, as: UTF8.self) }
        var text: [UInt8] = []
        text.reserveCapacity(line.count)
        var rest = line
        while let octet = rest.popFirst() {
            let digits = rest.prefix(2)
            if octet == UInt8(ascii: "%"), digits.count == 2, digits.allSatisfy(isHexDigit),
                let value = UInt8(String(decoding: digits, as: UTF8.self), radix: 16)
            {
                text.append(value)
                rest = rest.dropFirst(2)
            } else {
                text.append(octet)
            }
        }
        return String(decoding: text, as: UTF8.self)
    }

    private static func isHexDigit(_ octet: UInt8) -> Bool {
        octet.isDigit || (UInt8(ascii: "a")...UInt8(ascii: "f")).contains(octet | 0x20)
    }
}
