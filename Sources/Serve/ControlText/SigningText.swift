package import Control
import TerminalText

extension SigningListAnswer {
    package var text: String {
        let list = zones.map { $0.text(now: time) }.joined(separator: "\n")
        return (zones.isEmpty ? "No zone is signed.\n" : list) + section("Warnings", warnings ?? [])
    }

    /// The text after the signing of a zone has ended.
    package subscript(ended zone: String) -> String {
        guard !zones.isEmpty else { return text }
        return "\(zone) is no longer signed.".printable + "\n" + section("Warnings", warnings ?? [])
    }

    /// The text after `allow-unsigned`.
    package subscript(allowedUnsigned zone: String) -> String {
        "Secondaries may copy \(zone) without signatures.".printable + "\n"
    }
}

extension SigningStatus {
    fileprivate func text(now: UInt64) -> String {
        var text =
            "\(zone) \(sentence), \(algorithm.rawValue), \(denial.rawValue), serial \(serial)"
            .printable + "\n"
        var table = TextTable("TAG", "ROLE", "ALGORITHM", "STAGE", "SINCE", "AT THE PARENT")
        for key in keys {
            table.append(
                "\(key.tag)", key.role.rawValue, key.algorithm.rawValue, key.stage.rawValue,
                Wording.past(key.since, now: now), key.parentText(now: now))
        }
        text += table.text(indentation: 2)
        for key in keys where key.ds != nil && key.stage != .retired && key.stage != .fading {
            let note = advice(on: key, now: now).map { " ; \($0)" } ?? ""
            text += "  \(key.ds ?? "")\(note)".printable + "\n"
        }
        if waiting > 0 { text += "  \(Wording.count(waiting, "record set")) to be signed\n" }
        if let expires {
            text +=
                "  signatures are valid until \(Wording.time(expires)), and are renewed before\n"
        }
        if let nextStep { text += "  next step \(Wording.future(nextStep, now: now))\n" }
        if let task { text += "  to do: \(task)".printable + "\n" }
        if let problem { text += "  problem: \(problem)".printable + "\n" }
        return text
    }

    /// Whether to give a key's DS record to the parent. Resolvers reject the zone if the parent has
    /// it too early.
    private func advice(on key: SigningKeyItem, now: UInt64) -> String? {
        if state == .leaving || isRemoved == true { return "the parent should not have it" }
        guard key.parentSince == nil else { return nil }
        if key.dsReady == true { return "ready for the parent" }
        let time = key.dsReadyAt.map {
            ": ready \(Wording.future($0, now: now)), at \(Wording.time($0))"
        }
        return "not for the parent yet" + (time ?? "")
    }

    /// The signing state as words that follow the zone's name, such as "is signed".
    private var sentence: String {
        switch state {
        case _ where isRemoved == true: "was removed, and its keys are kept"
        case .preparing: "is being signed, and served unsigned until then"
        case .signed: "is signed"
        case .leaving: "is signed; signing is about to end"
        }
    }
}

extension SigningKeyItem {
    /// When the key's DS record was confirmed at the parent zone, as a table cell.
    fileprivate func parentText(now: UInt64) -> String {
        guard ds != nil else { return Wording.nothing }
        return parentSince.map { Wording.past($0, now: now) } ?? "not confirmed"
    }
}
