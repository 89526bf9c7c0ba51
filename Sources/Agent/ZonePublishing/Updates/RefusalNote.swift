import AgentStatus
import ClusterState
import Control
import Inventory
import Nameserver
import Problems
import Records
import TerminalText

/// Describes a refused TSIG signature or dynamic update. Hosts send these to each other as JSON.
struct RefusalNote: Codable, Sendable {
    /// The TSIG key and cause by which notes are grouped into one reported problem.
    struct Topic: Codable, Hashable, Sendable {
        /// The TSIG key's name; `nil` for unknown keys, which share one topic.
        let key: String?
        /// What is wrong with the signature; `nil` if the update itself was refused.
        let cause: String?
    }

    let topic: Topic
    let key: String
    let sender: String
    let text: String
    let remedy: String
    /// The same remedy with its commands marked.
    let steps: [ProblemSentence]
    var zone: String?
    /// For an update, the digest of the key's rights; for a signature, empty. `nil` without a key.
    let rights: String?
    /// When it last happened.
    var seconds: Int64 = 0
    /// The Lamport timestamp of the first such refusal.
    var first: UInt64 = 0
    /// The Lamport timestamp of the note's last change.
    var version: UInt64 = 0
    /// The sender has since used the key with success.
    var isMended = false

    /// Whether two notes of one topic are about the same thing, so that only the later is kept.
    /// Refused signatures need the same key and sender; a key's refused updates always match.
    func repeats(_ other: Self) -> Bool {
        topic.cause == nil || (key, sender) == (other.key, other.sender)
    }

    func precedes(_ other: Self) -> Bool { (version, text) < (other.version, other.text) }

    /// Whether the key is still as it was at the refusal.
    func applies(to key: UpdateKey?) -> Bool {
        rights == key.map { topic.cause == nil ? $0.rightsDigest : "" }
    }

    /// The notice for notes of one topic.
    static func problem(_ notes: [Self]) -> Problem? {
        guard let note = notes.first else { return nil }
        let text = notes.map(\.text).joined(separator: "; ")
        let isUpdate = note.topic.cause == nil
        let steps = note.steps.map { Phrase($0) }
        var problem = Problem(
            isUpdate ? .updateRefused : .signatureRefused, note.zone.map { .zone($0) } ?? .agent,
            // The note of a signature begins with a host's name.
            isUpdate ? "\(prose: text)" : "\(text)", remedies: [Remedy(steps: steps)],
            items: [note.topic.key ?? "unknown-keys"])
        problem.remedy = note.remedy
        return problem
    }
}

extension RefusalNote {
    init(_ reason: String, remedy: Remedy, key: UpdateKey, from: IPAddress?, in zone: DomainName?) {
        let sender = Self.word(from)
        self.init(
            topic: Topic(key: key.name, cause: nil), key: key.name, sender: sender,
            text: "an update from \(sender) with the key \(key.name) was refused: \(reason)",
            remedy: [remedy].line, steps: remedy.steps.map { ProblemSentence($0.sentence()) },
            zone: zone?.description, rights: key.rightsDigest)
    }

    /// Words a refused signature. No remedy has a name that the sender could choose.
    ///
    /// - Parameter secretPlace: where this host has the secret of a key of the settings.
    init(_ failure: SignatureFailure, host: String, secretPlace: String? = nil) {
        let key = Self.word(failure.key)
        let sender = Self.word(failure.sender)
        let source: Phrase =
            failure.isConfigured
            ? "[nameserver.keys.\(key)]" : "the output of `pipamctl key set \(key)`"
        let reason: String
        let advice: Phrase
        switch failure.cause {
        case .unknownKey:
            reason = "the key is unknown"
            advice = "give it one of the keys in `pipamctl key list`"
        case .removedKey:
            reason = "the key is unknown, since it was removed"
            advice = "switch its updates off, or give it a new key in place of \(key)"
        case .algorithm:
            reason = "the algorithm \(Self.word(failure.algorithm)) is wrong"
            let right = failure.isConfigured ? "" : " to \(UpdateKey.algorithm),"
            advice = "set its algorithm\(right) as in \(source)"
        case .secret:
            reason = "the secret is wrong or old"
            advice = "give it the secret in \(secretPlace.map { "\($0)" as Phrase } ?? source)"
        case .clock:
            let span = Wording.span(seconds: failure.aheadSeconds.magnitude)
            reason = "its clock is \(span) \(failure.aheadSeconds < 0 ? "behind" : "ahead")"
            advice = "set the time by NTP on the client of \(key), and on the host"
        case .truncation:
            reason = "it is truncated"
            advice = "let it send whole signatures with \(key)"
        }
        let remedy: Phrase = "if the sender is yours, \(advice)"
        let isGranted =
            !failure.isConfigured && ![.unknownKey, .removedKey].contains(failure.cause)
        self.init(
            topic: Topic(
                key: failure.cause == .unknownKey ? nil : key, cause: failure.cause.rawValue),
            key: key, sender: sender,
            text: "\(host) refused a signature from \(sender) with the key \"\(key)\": \(reason)",
            remedy: remedy.description, steps: [ProblemSentence(remedy.sentence())],
            rights: isGranted ? "" : nil)
    }

    static func word(_ sender: IPAddress?) -> String { sender?.description ?? "a client" }

    /// A name in printable ASCII without spaces, cut to the length of a key's name.
    private static func word(_ name: DomainName) -> String {
        let text = name.description.dropLast()
        return text.count > 63 ? "\(text.prefix(63))..." : String(text)
    }
}

extension UpdateKey {
    fileprivate var rightsDigest: String {
        let rights = "\(client) \(subtrees) \(networks) \(types) \(allowsHashLabels)"
        return "\(Digest128(hashing: Array(rights.utf8)))"
    }
}
