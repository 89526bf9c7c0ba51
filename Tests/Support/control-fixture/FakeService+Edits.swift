package import Control
import Inventory

extension FakeService {
    package func setGuest(_ request: GuestSetRequest) async throws(ControlError)
        -> EditAnswer
    {
        _ = try await guest(.init(request.id))
        return edit(
            "guest \(request.vmid)", to: [request.name].compactMap(\.self) + request.aliases,
            request.dryRun
        )
    }

    package func unsetGuest(_ request: GuestUnsetRequest) async throws(ControlError)
        -> EditAnswer
    {
        _ = try await guest(.init(request.id))
        return edit("guest \(request.vmid)", to: [], request.dryRun)
    }

    package func moveGuest(_ request: GuestMoveRequest) async throws(ControlError) -> EditAnswer {
        _ = try await guest(.init(request.id))
        return edit("guest \(request.toVMID)", to: ["moved from \(request.vmid)"], request.dryRun)
    }

    package func forgetGuests(_ request: ForgetRequest) async throws(ControlError) -> EditAnswer {
        edit("guest \(request.vmid ?? 101)", to: ["destroyed"], request.dryRun)
    }

    package func addEntry(_ request: EntryRequest) async throws(ControlError) -> EditAnswer {
        var answer = edit("entry \(request.address)", to: [request.note ?? "kept"], request.dryRun)
        answer.address = request.address
        answer.warnings = ["it lies in the DHCP range"]
        return answer
    }

    package func setEntry(_ request: EntryRequest) async throws(ControlError) -> EditAnswer {
        edit("entry \(request.newAddress ?? request.address)", to: ["kept"], request.dryRun)
    }

    package func removeEntry(_ request: EntryRequest) async throws(ControlError) -> EditAnswer {
        edit("entry \(request.address)", to: [], request.dryRun)
    }

    package func importEntries(_ request: EntryImportRequest) async throws(ControlError)
        -> EditAnswer
    {
        edit("entry 10.0.0.30", to: ["\(request.text.count) bytes"], request.dryRun)
    }

    package func exportEntries() async throws(ControlError) -> String {
        "address,name,mac,note,status\n10.0.0.30,printer.example.com,,second floor,used\n"
    }

    package func problemList() async throws(ControlError) -> ProblemListAnswer {
        .init(
            index: 42, problems: [],
            mutes: [.init(code: "guest_locked", title: "Locked", subjects: ["101"])])
    }

    package func mute(_ request: MuteRequest) async throws(ControlError) -> EditAnswer {
        edit("problem \(request.code)", to: ["muted"], request.dryRun)
    }

    package func recipes() async throws(ControlError) -> RecipeListAnswer {
        .init(
            index: 42,
            recipes: [.init(name: "dnsmasq", title: "dnsmasq", text: "server=/a.example/::1\n")])
    }

    package func firewall(_ address: String) async throws(ControlError) -> ResolverFirewallAnswer {
        .init(commands: [])
    }

    package func watch(_ request: ResolverRequest) async throws(ControlError) -> EditAnswer {
        edit("resolver \(request.address)", to: ["watched"], request.dryRun)
    }

    package func dismiss(_ request: DismissRequest) async throws(ControlError) -> EditAnswer {
        edit("the reminder to connect a resolver", to: ["dismissed"], request.dryRun)
    }

    package func undo(_ request: UndoRequest) async throws(ControlError) -> EditAnswer {
        var answer = edit("entry 10.0.0.30", to: [], request.dryRun)
        answer.undoes = .init(
            index: request.index ?? 41, time: time, user: "anna", request: "addresses add")
        return answer
    }

    private func edit(_ subject: String, to: [String], _ isDryRun: Bool) -> EditAnswer {
        let origin = HistoryItem.Origin(index: 42, time: time, host: "pve1", cause: "asked for")
        var answer = EditAnswer(
            index: 42, outcome: isDryRun ? .shown : .done,
            items: [HistoryItem(origin, .claim, subject, from: ["before"], to: to)])
        answer.edit = EditReport(isDryRun ? .shown : .done, changes: answer.changes)
        answer.edit?.undo = isDryRun ? nil : 42
        return answer
    }
}
