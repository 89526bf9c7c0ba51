package import Inventory

/// What an object at an IPAM server is called in plans and conflicts.
package struct IPAMObjectName: Hashable, Comparable, Sendable, CustomStringConvertible {
    /// What kind of object: "VM", "interface", "address".
    package let kind: String
    /// Which one: "web (101)", "web (101) net0", "192.0.2.5".
    package let name: String

    package init(kind: String, name: String) {
        self.kind = kind
        self.name = name
    }

    package var description: String { "\(kind) \(name)" }

    package static func < (left: Self, right: Self) -> Bool {
        (left.name, left.kind) < (right.name, right.kind)
    }
}

/// The change of one object at an IPAM server.
package struct IPAMStep: Hashable, Sendable {
    /// What is done.
    package enum Action: Hashable, Sendable {
        /// There is no such object yet.
        case create
        /// Some of its fields get other values.
        case change
        /// It is removed, with the objects of ours below it.
        case remove
        /// Somebody else made it, and it says what ours would: it gets our mark.
        case adopt
        /// It stays without our mark: somebody else made it or added to it, or its guest is left
        /// out.
        case release
    }

    /// A field that is written.
    package struct Field: Hashable, Sendable {
        /// The server's name for it.
        package let name: String
        /// Its present value; empty for none.
        package let from: String
        /// Its new value; empty for none.
        package let to: String

        package init(_ name: String, from: String = "", to: String = "") {
            self.name = name
            self.from = from
            self.to = to
        }
    }

    package let action: Action
    package let object: IPAMObjectName
    /// The guest that it belongs to; `nil` for what all guests share.
    package let guest: GuestID?
    /// In the order in which people read them.
    package let fields: [Field]
    /// The brake counts it.
    package let isCounted: Bool

    package init(
        _ action: Action, _ object: IPAMObjectName, of guest: GuestID?, fields: [Field] = [],
        isCounted: Bool = false
    ) {
        self.action = action
        self.object = object
        self.guest = guest
        self.fields = fields
        self.isCounted = isCounted
    }

    /// The object is no longer ours afterwards.
    package var isEnd: Bool { action == .remove || action == .release }
}

/// An object that cannot be made what it should be, or that is somebody else's.
package struct IPAMConflict: Hashable, Sendable {
    package let object: IPAMObjectName
    /// The guest that it belongs to; `nil` for what all guests share.
    package let guest: GuestID?
    /// What is in the way, with the remedy.
    package let reason: String
    /// Somebody else made it, and it can be adopted.
    package let isAdoptable: Bool
    /// What is there, as people read it; empty if nothing is.
    package let current: [String]

    package init(
        _ object: IPAMObjectName, of guest: GuestID?, reason: String, isAdoptable: Bool = false,
        current: [String] = []
    ) {
        self.object = object
        self.guest = guest
        self.reason = reason
        self.isAdoptable = isAdoptable
        self.current = current
    }
}

/// What has to be done at an IPAM server so that it shows the guests as they are. A provider makes
/// the plan, and finds in `Work` how each step is done there.
package struct IPAMPlan<Work: Sendable>: Sendable {
    /// A step, with what the provider needs to carry it out.
    package struct Step: Sendable {
        /// For people and for the brake.
        package let shown: IPAMStep
        /// For the provider.
        package let work: Work

        package init(_ shown: IPAMStep, _ work: Work) {
            self.shown = shown
            self.work = work
        }
    }

    /// The part of the server that the guests are in, as users write it: see `place(of:)`.
    package var place: String
    /// The server's product and version.
    package var server = ""
    /// In the order in which they are carried out.
    package var steps: [Step] = []
    /// Sorted by object.
    package var conflicts: [IPAMConflict] = []
    /// Objects of ours that are as they should be.
    package var settled = 0
    /// What people who read the plan should know.
    package var notes: [String] = []
    /// Permissions that the server denies, and without which pipam does less; sorted.
    package var missingPermissions: [String] = []
    /// Addresses that were made for claims and that no guest was seen with, by the number they were
    /// made under. Complete only if all guests were compared.
    package var claimed: [UInt64: IPAMObjectName] = [:]

    package init(place: String) {
        self.place = place
    }

    /// The name in a form that can be written where a zone's name is expected: in lower case, with
    /// "-" in place of blanks and other special characters.
    package static func place(of name: String) -> String {
        String(
            name.lowercased().map { character in
                character.isASCII && (character.isLetter || character.isNumber)
                    || "-_.".contains(character) ? character : "-"
            })
    }
}

extension [IPAMStep] {
    /// How many guests the brake counts for these steps. A step without a guest counts as one.
    package var countedGuests: Int {
        let counted = filter(\.isCounted)
        return Set(counted.compactMap(\.guest)).count + counted.count { $0.guest == nil }
    }
}
