/// The version of this program.
package enum PipamVersion {
    /// The version number, as in CHANGELOG.md.
    package static let text = "0.9.0"
}
