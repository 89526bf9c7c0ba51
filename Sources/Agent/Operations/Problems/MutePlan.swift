import ClusterState
import Control
import Inventory
import Problems
import Zones

/// Finds the keys that the operator means by a code and subjects, and mutes or unmutes them.
struct MutePlan: Sendable {
    /// How many subjects an error proposes.
    private static let proposed = 8

    let code: ProblemCode
    let isMuting: Bool
    /// This host's problems with that code.
    let standing: [Problem]
    let secondaries: [String]
    /// The site that a VMID or a host without one means.
    let site: SiteID

    func edit(_ request: MuteRequest, _ state: ReplicatedState) throws(ControlError)
        -> PlannedEdit<EditAnswer>
    {
        let keys = try keys(for: request.subjects, in: state)
        guard keys.count <= Mutes.limit else { throw ControlError(Refusal.tooMany(.mutes)) }
        let mutings = keys.sorted().map { Muting($0, isMuted: isMuting, in: state) }
        return try PlannedEdit(.mute(mutings), in: state) { answer, state in
            answer.warnings = warnings(about: keys, state.mutes)
        }
    }

    /// Resolves the subjects that the user typed to problem keys. Searches existing mutes (when
    /// unmuting), then current problems, then whatever could get the problem later.
    private func keys(for subjects: [String], in state: ReplicatedState) throws(ControlError)
        -> Set<ProblemKey>
    {
        let codes = (Mutes.absences.contains(code) ? Mutes.absences : [code]).map(\.name)
        let muted = isMuting ? [] : state.mutes.sorted.filter { codes.contains($0.code) }
        let present = standing.flatMap(\.keys)
        var wanted = Set(subjects.map(Self.plain))
        if wanted.isEmpty, code.keyHead != .cluster {
            guard isMuting else { return Set(muted) }
            guard present.isEmpty else { return Set(present) }
        }
        if wanted.isEmpty { wanted = [""] }
        let possible = heads(for: wanted, in: state).sorted().map { ProblemKey(code, $0) }
        var found: Set<ProblemKey> = []
        for keys in [muted, present, possible] where !wanted.isEmpty {
            let matches = keys.filter { !wanted.isDisjoint(with: spellings(of: $0, in: state)) }
            wanted.subtract(matches.flatMap { spellings(of: $0, in: state) })
            found.formUnion(matches)
        }
        // A conflict is one problem of all its guests, whichever of them is named.
        if [.addressInUseTwice, .addressContested].contains(code) {
            let address = { (key: ProblemKey) in key.subject.dropFirst(key.head.count) }
            let addresses = Set(found.map(address)).subtracting([""])
            found.formUnion((muted + present).filter { addresses.contains(address($0)) })
        }
        guard let unknown = wanted.min() else { return found }
        throw error(unknown, choices: [muted, present, possible].first { !$0.isEmpty } ?? [])
    }

    /// The hosts, guests, zones or other subjects for which the problem can be muted in advance.
    /// Other guests are left out if the subjects are guests.
    private func heads(for subjects: Set<String>, in state: ReplicatedState) -> [String] {
        switch code.keyHead {
        case .cluster: [""]
        case .host, .ownHost:
            Array(Set(state.hosts.map(\.id.description) + state.members.values.map(\.name)))
        case .guest: Set(guests(for: subjects, in: state)).map(\.description)
        case .zone: state.zones.zones.keys.map(\.description)
        case .provider: Array(state.providers.keys) + state.ipamLedgers.keys
        case .secondary: secondaries
        case .key: Array(state.updateKeys.keys)
        case .other: []
        }
    }

    private func guests(for subjects: Set<String>, in state: ReplicatedState) -> [GuestID] {
        let meant = subjects.map { subject in
            let numbered = VMID(subject, usual: site).flatMap(state.guest(numbered:))?.guest.id
            let label = String(subject.prefix { $0 != "." })
            return numbered.map { [$0] } ?? Array(state.guestIndex.byLabel[label] ?? [])
        }
        let isEachFound = zip(subjects, meant).allSatisfy { subject, ids in
            ids.contains { spellings(of: ProblemKey(code, "\($0)"), in: state).contains(subject) }
        }
        return isEachFound ? meant.flatMap(\.self) : Array(state.guests.keys)
    }

    /// What people may type for a key: its subject, one of its words, or its guest's name.
    private func spellings(of key: ProblemKey, in state: ReplicatedState) -> [String] {
        var words = [key.subject] + key.subject.split(separator: ",").map { String($0) }
        // "100" and "pve" are short for those of this host's site.
        if key.head.hasPrefix("\(site):") {
            words += [key.subject, key.head].map { String($0.dropFirst(site.name.count + 1)) }
        }
        if let name = key.vmid.flatMap(state.guest(numbered:))?.guest.name,
            UInt32(name) == nil
        {
            words.append(name)
        }
        return words.map(Self.plain)
    }

    /// A subject without capitals, and without the dots at the ends of names.
    private static func plain(_ subject: String) -> String {
        subject.lowercased().split { $0 == "," || $0 == " " }
            .map { $0.last == "." ? $0.dropLast() : $0 }.joined(separator: ",")
    }

    private func error(_ subject: String, choices: [ProblemKey]) -> ControlError {
        guard code.keyHead != .cluster else {
            return .invalid("\(code) takes no subject", remedy: "give the code alone")
        }
        guard !choices.isEmpty else {
            return .notFound(
                "this host has no problem \(code)",
                remedy: "pipamctl problem list shows the current problems, and what is muted")
        }
        let list = choices.prefix(Self.proposed).map(\.subject).joined(separator: " ")
        return .notFound(
            subject.isEmpty
                ? "this host has no problem \(code) now, so it needs a subject"
                : "\(code) has no subject \(subject)",
            remedy: "give one of these: \(list)" + (choices.count > Self.proposed ? " ..." : ""))
    }

    private func warnings(about keys: Set<ProblemKey>, _ mutes: Mutes) -> [String] {
        guard isMuting else {
            let left = standing.filter { mutes.covers($0) && !keys.isDisjoint(with: $0.keys) }
            return left.isEmpty ? [] : ["another mute still covers it; see pipamctl problem list"]
        }
        let isAbsence = Mutes.absences.contains(code)
        let health = "a muted error still fails pipam health"
        return (isAbsence ? ["all that follows when the host is off is muted too"] : [])
            + (isAbsence || code.severity == .error ? [health] : [])
    }
}
