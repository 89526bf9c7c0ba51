/// A secret of the configuration, and where it can be given.
package struct SecretKey: Sendable {
    /// The kind of secret, which decides how programs print it.
    package enum Form: Equatable, Sendable {
        /// A token of Proxmox: its secret, `user@realm!name=secret`, `PVEAPIToken=...`, or what
        /// `pveum user token add` prints.
        case proxmoxToken
        /// A key of an API, perhaps after the name of a setting or header.
        case apiKey(names: [String])
        /// A password, which may have spaces and any letters.
        case password
        /// A TSIG key: base64, an entry of a name server's configuration or of its tools' output,
        /// or `algorithm:name:secret`.
        case signingKey
    }

    /// What people call it, such as "API key".
    package let title: String
    /// The key that has the secret; with `_file` appended, the key that names a file.
    package let key: String
    /// The environment variable, which goes before both keys.
    package let variable: String
    /// The name of the file in which agents look for it, also among systemd's credentials.
    package let credential: String
    /// The forms in which it may be written, since people copy it from other files.
    package let form: Form

    package init(_ title: String, key: String, variable: String, credential: String, form: Form) {
        self.title = title
        self.key = key
        self.variable = variable
        self.credential = credential
        self.form = form
    }
}
