/// What a secondary shows of the copy that it has of a zone.
package struct ShownCopy: Hashable, Sendable {
    /// A copy that was found below level 9, which did not record its serial.
    package static let signedAtUnknownSerial = ShownCopy(serial: SerialNumber(1), isSigned: true)

    package var serial: SerialNumber
    /// Whether it has keys; `false` also if the secondary does not tell.
    package let isSigned: Bool

    package init(serial: SerialNumber, isSigned: Bool) {
        self.serial = serial
        self.isSigned = isSigned
    }
}
