import ClusterState
import Testing

/// The expected values are zlib's.
@Suite struct ChecksumTests {
    @Test func hasTheStandardCheckValue() {
        #expect(Checksum.crc32([]) == 0)
        #expect(Checksum.crc32(Array("123456789".utf8)[...]) == 0xCBF4_3926)
    }

    @Test(arguments: [0, 1, 7, 8, 9, 500, 993, 1_000]) func doesNotDependOnPieces(cut: Int) {
        let octets = (0..<1_000).map { UInt8(truncatingIfNeeded: $0 * 7 + 3) }
        #expect(Checksum.crc32(octets[..<cut], octets[cut...]) == 0x17BC_2A46)
    }
}
