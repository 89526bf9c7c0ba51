/// An ARP probe by which the host asked a VM which of two addresses it has. A guest can forge the
/// answer, so it proves no right to either.
package struct ARPCheckResult: Hashable, Sendable {
    /// Which of the addresses answered. The numbers are stored.
    package enum Answer: UInt8, Hashable, Sendable, CaseIterable {
        /// The new address answered every time, and the old one never.
        case new = 1
        case old, both
        /// Neither address answered, or only at times.
        case unclear
        /// The VM also answered for unused addresses, so it is an ARP proxy.
        case any
    }

    /// The address that the interface was known by; `nil` if it had none.
    package let old: IPAddress?
    package let new: IPAddress
    package let answer: Answer
    /// When the answer was known, in seconds since 1970.
    package let seconds: UInt64

    package init(old: IPAddress?, new: IPAddress, answer: Answer, seconds: UInt64) {
        self.old = old
        self.new = new
        self.answer = answer
        self.seconds = seconds
    }
}

/// A suspected address change: for a minute or longer, a VM's traffic has shown a new address and
/// not the one that the VM is known by.
package struct UnconfirmedAddressChange: Hashable, Sendable {
    package let old: IPAddress
    package let new: IPAddress
    /// When the new address was heard, in seconds since 1970.
    package let sinceSeconds: UInt64

    package init(old: IPAddress, new: IPAddress, sinceSeconds: UInt64) {
        self.old = old
        self.new = new
        self.sinceSeconds = sinceSeconds
    }
}
