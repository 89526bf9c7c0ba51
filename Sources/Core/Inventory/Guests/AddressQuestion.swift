/// The host asked a VM by ARP which of two addresses it has. A guest can forge the answer, so it
/// proves no right to either.
package struct AddressQuestion: Hashable, Sendable {
    /// Which of the addresses answered. The numbers are stored.
    package enum Answer: UInt8, Hashable, Sendable, CaseIterable {
        /// The new one every time, and the old one never.
        case new = 1
        case old, both
        /// Neither did, or only at times.
        case unclear
        /// So did addresses that nobody has: the VM is an ARP proxy.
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

/// For a minute or longer, a VM has been heard with another address than the one that it is known
/// by, and not with that one.
package struct AddressDoubt: Hashable, Sendable {
    package let old: IPAddress
    package let new: IPAddress
    /// When the new one was heard, in seconds since 1970.
    package let sinceSeconds: UInt64

    package init(old: IPAddress, new: IPAddress, sinceSeconds: UInt64) {
        self.old = old
        self.new = new
        self.sinceSeconds = sinceSeconds
    }
}
