import FoundationEssentials
import OpenSSL
import PeerConnections

/// Writes the credentials of the nodes into one directory, as files `<number>.<part>`.
enum BenchCA {
    static let nodes = 3
    private static let validSeconds: Int64 = 86_400

    static func identity(_ number: UInt64) -> String { "pipam://bench/node/\(number)" }

    static func write(to directory: String) throws {
        let now = Int64(Date().timeIntervalSince1970)
        let ca = try CertificateAuthority.create(
            name: "bench", validDays: 2, nowSeconds: now)
        for number in 1...UInt64(nodes) {
            let key = try PrivateKey.generate()
            let leaf = try ca.issue(
                key.publicKey, uri: identity(number), name: "node \(number)", nowSeconds: now,
                notAfterSeconds: now + validSeconds)
            let parts = [
                "chain": try leaf.pem, "key": key.pem,
                "authorities": try ca.certificate.pem,
            ]
            for (part, text) in parts {
                try text.write(
                    toFile: "\(directory)/\(number).\(part)", atomically: true, encoding: .utf8)
            }
        }
    }
}

/// Reads the credentials that `BenchCA` wrote.
struct BenchCredentials: CredentialsSource {
    let directory: String
    let number: UInt64

    func read() throws(PeerError) -> PeerCredentials {
        PeerCredentials(
            chain: try part("chain"), key: try part("key"), caCertificates: try part("authorities"))
    }

    private func part(_ name: String) throws(PeerError) -> String {
        do {
            return try String(
                contentsOfFile: "\(directory)/\(number).\(name)", encoding: .utf8)
        } catch {
            throw .unusableCredentials(reason: "\(error)")
        }
    }
}
