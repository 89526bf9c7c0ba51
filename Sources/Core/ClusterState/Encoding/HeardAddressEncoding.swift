import ClusterMessages
import Inventory
import SwiftProtobuf

extension HeardAddress {
    init(_ message: MessageHeardAddress) throws(ClusterStateError) {
        let address = try FieldReading.address(message.address, "heard_address.address")
        guard let evidence = UInt8(exactly: message.evidence).flatMap(Evidence.init),
            message.prefixLength <= address.bitWidth
        else { throw .invalidValue(field: "heard_address") }
        self.init(
            address, evidence: evidence,
            prefixLength: message.hasPrefixLength ? Int(message.prefixLength) : nil,
            sinceSeconds: message.sinceSeconds, tag: VLANID(Int(message.tag)),
            otherMAC: message.hasOtherMac
                ? try FieldReading.mac(message.otherMac, "heard_address.other_mac") : nil)
        isAnnounced = message.isAnnounced
    }

    var message: MessageHeardAddress {
        var message = MessageHeardAddress()
        message.address = address.description
        message.evidence = UInt32(evidence.rawValue)
        if let prefixLength { message.prefixLength = UInt32(clamping: prefixLength) }
        message.sinceSeconds = sinceSeconds
        message.tag = UInt32(tag?.number ?? 0)
        if let otherMAC { message.otherMac = otherMAC.bits }
        message.isAnnounced = isAnnounced
        return message
    }
}

extension ARPCheckResult {
    init(_ message: MessageAddressQuestion) throws(ClusterStateError) {
        self.init(
            old: message.hasOld
                ? try FieldReading.address(message.old, "address_question.old") : nil,
            new: try FieldReading.address(message.new, "address_question.new"),
            answer: try FieldReading.enumCase(message.answer, "address_question.answer"),
            seconds: message.seconds)
    }

    var message: MessageAddressQuestion {
        var message = MessageAddressQuestion()
        if let old { message.old = old.description }
        message.new = new.description
        message.answer = UInt32(answer.rawValue)
        message.seconds = seconds
        return message
    }
}

extension UnconfirmedAddressChange {
    init(_ message: MessageAddressDoubt) throws(ClusterStateError) {
        self.init(
            old: try FieldReading.address(message.old, "address_doubt.old"),
            new: try FieldReading.address(message.new, "address_doubt.new"),
            sinceSeconds: message.sinceSeconds)
    }

    var message: MessageAddressDoubt {
        var message = MessageAddressDoubt()
        message.old = old.description
        message.new = new.description
        message.sinceSeconds = sinceSeconds
        return message
    }
}

extension Lease {
    init(_ message: MessageLease) throws(ClusterStateError) {
        self.init(
            try FieldReading.address(message.address, "lease.address"),
            lengthSeconds: message.hasLengthSeconds ? message.lengthSeconds : nil,
            isGranted: message.isGranted)
        isReleased = message.isReleased
    }

    var message: MessageLease {
        var message = MessageLease()
        message.address = address.description
        if let lengthSeconds { message.lengthSeconds = lengthSeconds }
        message.isGranted = isGranted
        message.isReleased = isReleased
        return message
    }
}

extension EndedAddress {
    init(_ message: MessageEndedAddress) throws(ClusterStateError) {
        let cause: Cause = try FieldReading.enumCase(message.cause, "ended_address.cause")
        self.init(try GuestAddress(message.found), cause)
    }

    var message: MessageEndedAddress {
        .with {
            $0.found = found.message
            $0.cause = UInt32(cause.rawValue)
        }
    }
}
