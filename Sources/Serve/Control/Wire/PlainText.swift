/// Reads text files in the encodings that Windows and spreadsheets write.
package enum PlainText {
    private static let utf8Mark: [UInt8] = [0xEF, 0xBB, 0xBF]
    private static let littleMark: [UInt8] = [0xFF, 0xFE]
    private static let bigMark: [UInt8] = [0xFE, 0xFF]
    /// The beginning of a zone file in the raw format, in which BIND keeps secondary zones.
    private static let rawMark: [UInt8] = [0, 0, 0, 2, 0, 0, 0]

    /// The text in UTF-8 without a byte order mark. UTF-16 is recognised by its mark, or by the
    /// zeros in its first letters; any other text is returned as it is.
    package static func octets(of file: [UInt8]) throws(ControlError) -> [UInt8] {
        if file.starts(with: utf8Mark) { return Array(file.dropFirst(utf8Mark.count)) }
        if file.starts(with: littleMark) { return utf8(file.dropFirst(2), isLittle: true) }
        if file.starts(with: bigMark) { return utf8(file.dropFirst(2), isLittle: false) }
        guard !file.starts(with: rawMark) else {
            throw .invalid(
                "the file is in the raw format of BIND",
                remedy: "named-compilezone -f raw -F text -o TEXTFILE ZONE FILE writes it as text")
        }
        guard file.count >= 4, (file[0] == 0) != (file[1] == 0), (file[0] == 0) == (file[2] == 0),
            (file[1] == 0) == (file[3] == 0)
        else { return file }
        return utf8(file[...], isLittle: file[1] == 0)
    }

    private static func utf8(_ octets: ArraySlice<UInt8>, isLittle: Bool) -> [UInt8] {
        let units = stride(from: octets.startIndex, to: octets.endIndex - 1, by: 2).map { place in
            let first = UInt16(octets[place])
            let second = UInt16(octets[place + 1])
            return isLittle ? second << 8 | first : first << 8 | second
        }
        return Array(String(decoding: units, as: UTF16.self).utf8)
    }
}
