import GuardedFiles

/// Refuses the files of users that are in the wrong encoding.
package enum PlainText {
    private static let utf8Mark: [UInt8] = [0xEF, 0xBB, 0xBF]
    /// The beginning of a zone file in the raw format, in which BIND keeps secondary zones.
    private static let rawMark: [UInt8] = [0, 0, 0, 2, 0, 0, 0]

    /// Throws unless the octets are UTF-8 text.
    ///
    /// - Parameter file: what the error calls the file.
    package static func require(_ octets: [UInt8], file: String) throws(ControlError) {
        guard let fault = TextFile.fault(in: octets) else { return }
        throw .invalid("\(file), \(fault)", remedy: TextFile.remedy)
    }

    /// Throws unless a file that is imported is UTF-8 text.
    package static func requireImportable(_ octets: [UInt8]) throws(ControlError) {
        guard !octets.starts(with: rawMark) else {
            throw .invalid(
                "the file is in the raw format of BIND",
                remedy: "named-compilezone -f raw -F text -o TEXTFILE ZONE FILE writes it as text")
        }
        guard let fault = TextFile.fault(in: octets) else { return }
        throw .invalid(
            "\(fault)", remedy: "\(TextFile.remedy), in Excel as \"CSV UTF-8\" or .xlsx")
    }

    /// Whether a zone file counts as octets, as for BIND: it has no byte order mark and no NUL.
    package static func isOctets(zone octets: [UInt8]) -> Bool {
        !octets.starts(with: utf8Mark) && !octets.contains(0)
    }

    /// The octets without the byte order mark of UTF-8.
    package static func unmarked(_ octets: [UInt8]) -> [UInt8] {
        octets.starts(with: utf8Mark) ? Array(octets.dropFirst(utf8Mark.count)) : octets
    }
}
