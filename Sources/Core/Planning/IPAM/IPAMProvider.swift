package import Inventory

/// An IPAM server that pipam writes guests to. A provider compares and writes; the agent decides
/// what may be written.
package protocol IPAMProvider: Sendable {
    /// What the provider needs to know to carry out a step.
    associatedtype Work: Sendable

    /// The name that settings, the state and messages use: "netbox".
    var name: String { get }

    /// Compares the server's objects with the guests. Reads only.
    func plan(_ request: IPAMPlanRequest) async throws(ProviderError) -> IPAMPlan<Work>

    /// Carries out steps of a plan, in portions.
    ///
    /// - Parameter mayWrite: asked before each portion; what it throws ends the work.
    func write(
        _ steps: [IPAMPlan<Work>.Step],
        mayWrite: @escaping @Sendable () async throws(ProviderError) -> Void
    ) async -> IPAMOutcome
}

/// The input to an IPAM plan: its purpose and the guests to compare.
package struct IPAMPlanRequest: Sendable {
    /// The purpose of a plan.
    package enum Purpose: Hashable, Sendable {
        /// Show the guests as they are.
        case bringIntoStep
        /// Adopt objects of others that say what ours would.
        case adopt
        /// Release what was adopted.
        case undoAdoption
        /// Remove what we made and nobody added to, and release the rest.
        case clean
        /// Remove whatever has our mark.
        case purge

        /// Whether the plan leaves no object with our mark: `clean` or `purge`.
        package var isCleaning: Bool { self == .clean || self == .purge }
    }

    package var purpose: Purpose
    /// Every guest that the server should show.
    package var guests: [GuestID: IPAMGuest]
    /// The guests to compare, also those that should not be there any more; `nil` for all.
    package var only: Set<GuestID>?
    /// Guests that exist and are not to be shown. Their objects are released, never removed.
    package var leftOut: Set<GuestID> = []
    /// VMIDs whose guests Proxmox is still creating. Objects of earlier guests with these numbers
    /// wait, since the new guest may be the same one made anew.
    package var unsettled: Set<VMID> = []
    /// For guests that have taken another one's place: that guest, whose objects they get.
    package private(set) var predecessors: [GuestID: GuestID] = [:]
    /// The sites, sorted. The objects of any other one are released, never removed.
    package var sites = [SiteID.lone]
    /// The site that marks without a site stand for.
    package var firstSite = SiteID.lone
    /// The addresses allocated at the server for claims, which guests take over.
    package var claims = ClaimedAddresses()
    /// The guests' names in reverse DNS, if a server may look them up.
    package var names: [GuestID: PointerNames] = [:]

    package init(
        _ purpose: Purpose, guests: [GuestID: IPAMGuest], only: Set<GuestID>? = nil
    ) {
        self.purpose = purpose
        self.guests = guests
        self.only = only
    }

    /// Lets guests get the objects of those whose place they have taken. These are not shown
    /// meanwhile, so that they get no new ones.
    package mutating func pass(from predecessors: [GuestID: GuestID]) {
        self.predecessors = predecessors.filter { guests[$0.key] != nil }
        for id in self.predecessors.values { guests[id] = nil }
    }
}

extension GuestID {
    /// The id in the mark of a guest's own VM, once it has got another guest's in place of that.
    package var replaced: GuestID { GuestID(vmid: vmid, incarnation: "replaced") }
}

/// The outcome of some steps. A step that is in neither list was not reached.
package struct IPAMOutcome: Sendable {
    /// The indexes of the steps that were carried out.
    package var done: Set<Int> = []
    /// The indexes of the steps that the server refused, each with its reason.
    package var refused: [Int: String] = [:]
    /// Why the run ended early; `nil` if it did not.
    package var failure: ProviderError?

    package init() {}
}
