import CMinizip
import Glibc

/// A ZIP archive in memory, read by minizip.
struct ZipArchive: ~Copyable {
    private let archive: unzFile
    /// How much may still be unpacked. The sizes that an archive states are not trusted.
    private var octetsLeft: Int

    private static let portionOctets = 64 << 10
    /// Tells `unzLocateFile` to ignore the case of names.
    private static let anyCase: Int32 = 2

    /// Opens an archive, of whose files at most `limitOctets` are unpacked in all.
    init(_ octets: [UInt8], limitOctets: Int) throws(Workbook.Failure) {
        guard let stream = fmemopen(nil, octets.count + 1, "w+") else { throw .tooLarge }
        fwrite(octets, 1, octets.count, stream)
        fflush(stream)
        // The stream takes the place of a file's name. minizip closes it, also after a failure.
        var functions = zlib_filefunc64_def()
        fill_fopen64_filefunc(&functions)
        functions.zopen64_file = { _, stream, _ in UnsafeMutableRawPointer(mutating: stream) }
        guard let opened = unzOpen2_64(stream, &functions) else { throw .noWorkbook }
        archive = opened
        octetsLeft = limitOctets
    }

    deinit { unzClose(archive) }

    /// Unpacks a file and verifies its checksum; `nil` if there is none of this name.
    mutating func file(_ name: String) throws(Workbook.Failure) -> [UInt8]? {
        guard unzLocateFile(archive, name, Self.anyCase) == UNZ_OK else { return nil }
        guard unzOpenCurrentFile(archive) == UNZ_OK else { throw .damaged(part: name) }
        var content: [UInt8] = []
        var portion = [UInt8](repeating: 0, count: Self.portionOctets)
        while true {
            let count = Int(unzReadCurrentFile(archive, &portion, UInt32(Self.portionOctets)))
            if count == 0, unzCloseCurrentFile(archive) == UNZ_OK { return content }
            guard count > 0 else { throw .damaged(part: name) }
            octetsLeft -= count
            guard octetsLeft >= 0 else { throw .tooLarge }
            content += portion[..<count]
        }
    }
}
