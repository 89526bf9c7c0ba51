/// The cluster levels, each named after the release that introduced it. A level is the version of
/// the log's format and of the `DerivationRules`; a cluster rises to it once every member runs that
/// release or a later one.
package enum Level {
    package static let v010: UInt32 = 1
    package static let v020: UInt32 = 2
    package static let v030: UInt32 = 3
    package static let v040: UInt32 = 4
    package static let v050: UInt32 = 5
    package static let v060: UInt32 = 6
    package static let v070: UInt32 = 7
    package static let v080: UInt32 = 8
    package static let v090: UInt32 = 9
}
