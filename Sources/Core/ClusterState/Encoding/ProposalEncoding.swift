import ClusterMessages
import Inventory

extension Proposal {
    /// The proposal as it is in the log: a `Proposal` message of cluster.proto.
    package func encoded() -> [UInt8] {
        var message = MessageProposal()
        message.node = node.message
        message.incarnation = incarnation
        message.sequence = sequence
        message.lowestOpen = lowestOpen
        message.commands = commands.map(\.message)
        return Wire.encode(message)
    }

    /// Reads a proposal.
    package init(decoding bytes: [UInt8]) throws(ClusterStateError) {
        let message: MessageProposal = try Wire.decode(bytes, "a proposal")
        let commands = try message.commands.map(Command.init)
        self.init(
            node: NodeID(message.node), incarnation: message.incarnation,
            sequence: message.sequence, lowestOpen: message.lowestOpen, commands: commands)
    }
}

extension ProposalLedger {
    init(_ message: MessageProposalLedger) throws(ClusterStateError) {
        self.init(incarnation: message.incarnation)
        lowestOpen = message.lowestOpen
        guard message.entries.count <= Self.windowSize else {
            throw .invalidValue(field: "proposal_ledger.entries")
        }
        for entry in message.entries {
            let outcomes = try entry.outcomes.map(Outcome.init)
            entries[entry.sequence] = Entry(index: entry.index, outcomes: outcomes)
        }
    }

    func message(for node: NodeID) -> MessageProposalLedger {
        var message = MessageProposalLedger()
        message.node = node.message
        message.incarnation = incarnation
        message.lowestOpen = lowestOpen
        message.entries = entries.sorted { $0.key < $1.key }.map { sequence, entry in
            var message = MessageProposalLedger.Entry()
            message.sequence = sequence
            message.index = entry.index
            message.outcomes = entry.outcomes.map(\.message)
            return message
        }
        return message
    }
}

extension Outcome {
    init(_ message: MessageOutcome) throws(ClusterStateError) {
        switch message.outcome {
        case .done: self = .done
        case .refused(let refusal): self = .refused(try Refusal(refusal))
        case .claimed(let claim): self = .claimed(try Claim(claim))
        case .settings(let settings):
            self = .settings(version: settings.version, heldNames: settings.heldNames)
        case .admitted(let admission):
            self = .admitted(
                replacing: admission.hasReplaced ? NodeID(admission.replaced) : nil)
        case .dropped(let dropped): self = .dropped(reports: dropped.reports)
        case nil: throw .invalidValue(field: "outcome")
        }
    }

    var message: MessageOutcome {
        var message = MessageOutcome()
        switch self {
        case .done: message.done = MessageOutcome.Done()
        case .refused(let refusal): message.refused = refusal.message
        case .claimed(let claim): message.claimed = claim.message
        case .settings(let version, let heldNames):
            message.settings.version = version
            message.settings.heldNames = heldNames
        case .admitted(let replaced):
            var admission = MessageOutcome.Admission()
            if let replaced { admission.replaced = replaced.message }
            message.admitted = admission
        case .dropped(let reports): message.dropped.reports = reports
        }
        return message
    }
}

extension Refusal {
    fileprivate init(_ message: MessageOutcome.Refusal) throws(ClusterStateError) {
        let reason = try FieldReading.require(Reason(rawValue: message.reason), "refusal.reason")
        switch (reason, message.value) {
        case (_, nil): self = .restored(reason)
        case (.excluded, .excludedAddress(let text)?):
            self = .excluded(try FieldReading.address(text, "refusal.excluded_address"), use: nil)
        case (.inUse, .inUseByVmid(let number)?):
            self = .inUse(vmid: VMID(number, at: try SiteID(field: message.site, "refusal.site")))
        default: throw .invalidValue(field: "refusal.value")
        }
    }

    /// The reason, and the values that callers decide by.
    fileprivate var message: MessageOutcome.Refusal {
        var message = MessageOutcome.Refusal()
        message.reason = reason.rawValue
        if let excludedAddress {
            message.excludedAddress = excludedAddress.description
        } else if case .inUse(let vmid) = self {
            message.inUseByVmid = vmid.number
            message.site = vmid.site.name
        }
        return message
    }
}
