package import Control
import Inventory

/// One zone, whose static records never change.
extension FakeService {
    package func addRecord(
        _ request: RecordAddRequest
    ) async throws(ControlError) -> RecordChangeAnswer {
        guard request.name != "held.example.com." else {
            throw .conflict("guests have these names: 101", remedy: "--replace takes the names")
        }
        let difference = RecordDifference(
            name: request.name, type: request.type, ttl: request.ttl ?? 300, from: [],
            to: [request.data.joined(separator: " ")])
        return RecordChangeAnswer(
            index: 46, zone: request.zone ?? "example.com.",
            outcome: request.dryRun ? .shown : .done, version: 40, added: 1,
            differences: [difference],
            findings: [RecordRemark(.warning, "mail.example.com. does not exist")],
            guests: request.replace ? [101] : [])
    }

    package func setRecord(
        _ request: RecordAddRequest
    ) async throws(ControlError) -> RecordChangeAnswer {
        let difference = RecordDifference(
            name: request.name, type: request.type, ttl: request.ttl ?? 300,
            from: [request.old?.joined(separator: " ") ?? "10.0.0.1"],
            to: [request.data.joined(separator: " ")])
        return RecordChangeAnswer(
            index: 46, zone: request.zone ?? "example.com.",
            outcome: request.dryRun ? .shown : .done, version: 40, changed: 1,
            differences: [difference])
    }

    package func removeRecords(
        _ request: RecordRemoveRequest
    ) async throws(ControlError) -> RecordChangeAnswer {
        guard request.name != "none.example.com." else {
            throw .notFound("the operator gives no such record", remedy: "see GET /v1/records")
        }
        return RecordChangeAnswer(
            index: 46, zone: "example.com.", outcome: .done, version: 40, removed: 1,
            differences: [
                RecordDifference(
                    name: request.name, type: request.type ?? "MX", ttl: nil,
                    from: ["10 mail.example.com."], to: [])
            ])
    }

    package func importZone(_ request: ZoneImportRequest) async throws(ControlError)
        -> RecordChangeAnswer
    {
        guard !request.text.starts(with: "bad".utf8) else {
            return RecordChangeAnswer(
                index: 46, zone: request.zone ?? "example.com.", outcome: .refused,
                findings: [RecordRemark(.error, line: 1, "\"bad\" has no type")])
        }
        return RecordChangeAnswer(
            index: 46, zone: request.zone ?? "example.com.",
            outcome: request.dryRun ? .shown : .unchanged, version: 40)
    }

    package func addZone(
        _ request: ZoneAddRequest
    ) async throws(ControlError) -> RecordChangeAnswer {
        guard request.zone != "example.com." else {
            throw .conflict("there is a zone \(request.zone) already", remedy: "name another one")
        }
        return RecordChangeAnswer(index: 46, zone: request.zone, outcome: .done)
    }

    package func removeZone(
        _ request: ZoneRemoveRequest
    ) async throws(ControlError) -> RecordChangeAnswer {
        guard request.zone == "example.com." else {
            throw .notFound("there is no zone \(request.zone)", remedy: "see GET /v1/zones")
        }
        guard request.withRecords else {
            throw .conflict("\(request.zone) has records", remedy: "--with-records removes them")
        }
        return RecordChangeAnswer(
            index: 46, zone: request.zone, outcome: request.dryRun ? .shown : .done, removed: 2)
    }

    package func undoZone(
        _ request: ZoneUndoRequest
    ) async throws(ControlError) -> RecordChangeAnswer {
        guard request.zone == "example.com." else {
            throw .notFound("nothing is kept of \(request.zone)", remedy: "import it anew")
        }
        var answer = RecordChangeAnswer(
            index: 46, zone: request.zone, outcome: request.dryRun ? .shown : .done, added: 2,
            findings: [RecordRemark(.warning, "www.example.com. A: changed since, and stays")])
        answer.zoneChange = .added
        answer.canUndo = !request.dryRun
        return answer
    }
}
