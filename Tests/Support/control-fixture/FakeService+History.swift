package import Control
import Inventory

extension FakeService {
    package func history(_ query: HistoryQuery) async throws(ControlError) -> HistoryAnswer {
        let person = HistoryItem.Origin(
            index: 41, time: time, host: "pve1", user: "root", login: "anna", cause: "records add",
            comment: "the new web server")
        let agent = HistoryItem.Origin(
            index: 42, time: time + 1, host: "pve2", cause: "guest 101 moved from pve1 to pve2")
        return HistoryAnswer(
            index: 42,
            items: [
                HistoryItem(
                    person, .record, "www.example.com. A", from: ["10.0.0.1"], to: ["10.0.0.2"],
                    zone: "example.com.", name: "www.example.com."),
                HistoryItem(
                    agent,
                    .init(
                        .guest, before: .init(name: "web1", host: "pve1"),
                        after: .init(name: "web1", host: "pve2")), "guest 101",
                    from: ["web1 on pve1"], to: ["web1 on pve2"],
                    guest: 101),
            ].filter { $0.index > (query.after ?? 0) },
            begins: time - 86_400, gaps: [HistoryGap(after: 7, until: 9, time: time - 3_600)],
            hosts: ["pve3"])
    }

    package func backup(_ request: BackupRequest) async throws(ControlError) -> String {
        "pipam backup 1\nProtection: none\n\nAA==\n"
    }

    package func reportBackup() async -> BackupStatus {
        BackupStatus(newestAt: time, isDaily: true)
    }

    package func restore(_ request: RestoreRequest) async throws(ControlError) -> RestoreAnswer {
        RestoreAnswer(
            index: 42, isDryRun: request.dryRun, cluster: "00112233445566778899aabbccddeeff",
            time: time, members: ["pve1", "pve2"], zones: 1, records: 2, claims: 3, signedZones: 1,
            settings: 0,
            problems: [
                ReportedProblem(
                    about: "guest 105", message: "it was hidden, and is not known here yet",
                    remedy: "pipamctl guest hide 105")
            ])
    }

    package func hideGuest(_ request: GuestHideRequest) async throws(ControlError)
        -> GuestHideAnswer
    {
        _ = try await guest(.init(request.id))
        return GuestHideAnswer(
            index: 42, vmid: request.id, isHidden: true, names: ["web1.example.com."])
    }

    package func unhideGuest(_ request: GuestHideRequest) async throws(ControlError)
        -> GuestHideAnswer
    {
        _ = try await guest(.init(request.id))
        return GuestHideAnswer(
            index: 42, vmid: request.id, isHidden: false, names: ["web1.example.com."])
    }
}
