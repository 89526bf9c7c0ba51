/// The index of an entry in the cluster's log.
package typealias LogIndex = UInt64

/// A checksum of a thing as it is shown, or of the changes of a dry run; 0 for an entry or network
/// that is not there. A request with it as `seen` gets status 409 if that has changed.
package typealias Fingerprint = UInt32
