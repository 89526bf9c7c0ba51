package import Inventory

/// What an object at an IPAM server is called in plans and conflicts.
package struct IPAMObjectName: Hashable, Comparable, Sendable, CustomStringConvertible {
    /// What kind of object: "VM", "interface", "address".
    package let kind: String
    /// The object's name: "web (101)", "web (101) net0", "192.0.2.5".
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
    /// What a step does to its object at the IPAM server.
    package enum Action: Hashable, Sendable {
        /// Creates an object that does not exist yet.
        case create
        /// Updates some of the object's fields.
        case change
        /// Removes the object, with the objects of ours below it.
        case remove
        /// Adds our mark to somebody else's object that matches what we would write.
        case adopt
        /// Removes our mark and keeps the object: somebody else made it or added to it, or its
        /// guest is left out.
        case release
    }

    /// A field that is written.
    package struct Field: Hashable, Sendable {
        /// The field's name at the IPAM server.
        package let name: String
        /// The field's present value; empty for none.
        package let from: String
        /// The field's new value; empty for none.
        package let to: String

        package init(_ name: String, from: String = "", to: String = "") {
            self.name = name
            self.from = from
            self.to = to
        }

        /// The field that shows why an object is released instead of deleted.
        package static func releasing(since reason: String) -> Self { Self("kept:", to: reason) }
    }

    package let action: Action
    package let object: IPAMObjectName
    /// The guest that the object belongs to; `nil` for what all guests share.
    package let guest: GuestID?
    /// The fields that the step writes, in display order.
    package let fields: [Field]
    /// Whether the step counts towards the brake's limit on removals and changes.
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

    /// Whether the step ends pipam's ownership of the object, by removing or releasing it.
    package var isEnd: Bool { action == .remove || action == .release }

    /// Why the object is released instead of deleted; `nil` for other steps.
    package var reasonToKeep: String? { fields.first { $0 == .releasing(since: $0.to) }?.to }
}

/// An object that cannot be made what it should be, or that is somebody else's.
package struct IPAMConflict: Hashable, Sendable {
    package let object: IPAMObjectName
    /// The guest that the object belongs to; `nil` for what all guests share.
    package let guest: GuestID?
    /// What is in the way, with the remedy.
    package let reason: String
    /// Somebody else made the object, and it can be adopted.
    package let isAdoptable: Bool
    /// The object's present content at the server, for display; empty if there is none.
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
        /// The step as it is shown to the operator and counted by the brake.
        package let shown: IPAMStep
        /// The provider's own data for carrying out the step.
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
    /// The steps, in the order in which they are carried out.
    package var steps: [Step] = []
    /// The objects that cannot be brought up to date, sorted by object.
    package var conflicts: [IPAMConflict] = []
    /// The number of our objects that are already up to date.
    package var settled = 0
    /// What people who read the plan should know.
    package var notes: [String] = []
    /// Permissions that the server denies, and without which pipam does less; sorted.
    package var missingPermissions: [String] = []
    /// The addresses allocated for claims that no guest was seen using, keyed by allocation number.
    /// Complete only if all guests were compared.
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
