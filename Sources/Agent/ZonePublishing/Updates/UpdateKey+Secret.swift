package import ClusterState
import Inventory
import OpenSSL
package import StateStorage
import TSIG

extension UpdateKey {
    /// The TSIG algorithm of all keys for dynamic updates.
    package static var algorithm: String { TSIGAlgorithm.sha256.rawValue }

    /// The encryption context, which binds the encrypted secret to this key's name.
    private var purpose: String { "the key \(name) for dynamic updates" }

    /// Generates a random TSIG secret for the key, and stores it encrypted.
    package mutating func makeSecret(sealedWith secrets: SecretStore) throws(SecretError) {
        sealedSecret = try secrets.seal(RandomOctets.make(32), for: purpose)
    }

    /// Encrypts a secret for this key.
    package func sealing(_ secret: [UInt8], with secrets: SecretStore) throws(SecretError)
        -> [UInt8]
    {
        try secrets.seal(secret, for: purpose)
    }

    /// What shows whether two keys have the same secret, and gives nothing of it away.
    package func fingerprint(by secrets: SecretStore) throws(SecretError) -> [UInt8] {
        MessageCode.make(over: Array(purpose.utf8), secret: try secret(from: secrets))
    }

    /// Decrypts the key's TSIG secret.
    package func secret(from secrets: SecretStore) throws(SecretError) -> [UInt8] {
        try secrets.open(sealedSecret, for: purpose)
    }

    /// Re-encrypts the TSIG secret with the latest secret of `others`, possibly another cluster's.
    package func secret(
        from secrets: SecretStore, sealedWith others: SecretStore
    ) throws(SecretError) -> [UInt8] {
        try sealing(try secret(from: secrets), with: others)
    }

    /// The TSIG key with its secret decrypted; `nil` while this host cannot decrypt it.
    func opened(with secrets: SecretStore) -> TSIGKey? {
        guard let wire = DomainName(name)?.wire, let secret = try? self.secret(from: secrets) else {
            return nil
        }
        return TSIGKey(name: wire, algorithm: .sha256, secret: secret)
    }
}
