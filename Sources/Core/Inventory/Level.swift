/// The cluster levels that this version works at, each named after the release that introduced it.
/// A level is the version of the log's format and of the `DerivationRules`; a cluster rises to it
/// once every member runs that release or a later one.
package enum Level {
    package static let v080: UInt32 = 8
    package static let v090: UInt32 = 9
}
