package import Inventory
package import Planning

/// Why an object with our mark is no longer needed at an IPAM server.
///
/// pipam deletes only what it created and nobody has added to. Everything else is released: it
/// stays, without the mark.
package enum ObjectEnd: Sendable {
    /// Its guest is gone, or no longer has it.
    case gone
    /// Its guest exists, and is not to be shown. It is never deleted.
    case leftOut
    /// A person takes pipam out of the server.
    case cleaned
    /// Like `cleaned`, but the operator agreed to also delete what would be released.
    case purged
    /// A person undoes adoptions. It is never deleted, and stays ours if we created it.
    case disowned
}

extension IPAMPlanRequest {
    /// Why a guest's leftover objects are to be removed; `nil` if they have to stay for now.
    ///
    /// - Parameter guest: `nil` for a mark that names none.
    package func end(of guest: GuestID?) -> ObjectEnd? {
        switch purpose {
        case .adopt: return nil
        case .undoAdoption: return .disowned
        case .clean: return .cleaned
        case .purge: return .purged
        case .bringIntoStep:
            guard let guest, guests[guest] == nil else { return .gone }
            if unsettled.contains(guest.vmid) { return nil }
            // The guests of a site that was removed may well go on running.
            guard sites.contains(guest.site) else { return .leftOut }
            return leftOut.contains(guest) ? .leftOut : .gone
        }
    }
}

extension ObjectEnd {
    /// Why an object only loses its mark; `nil` if it is deleted or, with `disowned`, stays ours.
    ///
    /// - Parameter adoption: why it does not count as created by us; `nil` if it does.
    /// - Parameter addition: what people added to it; `nil` if nothing.
    package func reasonToRelease(adoption: String?, addition: String?) -> String? {
        switch self {
        case .gone, .cleaned: adoption ?? addition
        case .leftOut: "its guest is left out"
        case .purged: nil
        case .disowned: adoption
        }
    }
}
