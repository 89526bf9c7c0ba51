import ClusterMessages
import Inventory
import Records
import SwiftProtobuf

extension TransferVerdicts {
    init(_ verdicts: [MessageTransferVerdict], _ lineages: [MessageZoneLineage])
        throws(ClusterStateError)
    {
        self.init()
        for message in verdicts {
            let apex = try FieldReading.name(message.apex, "transfer_verdict.apex")
            byZone[apex] = message.hasSignedAt ? .held(secondary: message.signedAt) : .allowed
        }
        for message in lineages {
            let apex = try FieldReading.name(message.apex, "zone_lineage.apex")
            self.lineages[apex] = ZoneLineage(message)
        }
    }

    var messages: [MessageTransferVerdict] {
        byZone.sorted { $0.key < $1.key }.map { apex, verdict in
            .with {
                $0.apex = apex.description
                if case .held(let secondary) = verdict { $0.signedAt = secondary }
            }
        }
    }

    var lineageMessages: [MessageZoneLineage] {
        lineages.sorted { $0.key < $1.key }.map { $1.message(for: $0) }
    }
}

extension ZoneLineage {
    fileprivate init(_ message: MessageZoneLineage) {
        self.init(
            continued: message.continued.map {
                SerialRange(first: $0.hasFirst ? SerialNumber($0.first) : nil, last: .init($0.last))
            })
        first = message.hasFirst ? SerialNumber(message.first) : nil
        transferred = message.hasTransferred ? SerialNumber(message.transferred) : nil
        for found in message.findings {
            let copy = ShownCopy(serial: .init(found.foreignSerial), isSigned: found.isSigned)
            findings[found.secondary] =
                found.hasForeignSerial ? .foreign(copy) : found.isSigned ? .signsItself : .ours
        }
    }

    fileprivate func message(for apex: DomainName) -> MessageZoneLineage {
        var message = MessageZoneLineage()
        message.apex = apex.description
        if let first { message.first = first.number }
        if let transferred { message.transferred = transferred.number }
        message.continued = continued.map { range in
            .with {
                if let first = range.first { $0.first = first.number }
                $0.last = range.last.number
            }
        }
        message.findings = findings.sorted { $0.key < $1.key }.map { secondary, finding in
            .with {
                $0.secondary = secondary
                $0.isSigned = finding == .signsItself
                guard case .foreign(let copy) = finding else { return }
                ($0.foreignSerial, $0.isSigned) = (copy.serial.number, copy.isSigned)
            }
        }
        return message
    }
}
