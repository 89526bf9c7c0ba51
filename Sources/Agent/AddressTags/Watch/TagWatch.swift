package import AgentStatus
import ClusterState
package import ConfigurationFiles
import Control
import GuardedFiles
package import HostNetwork
import Inventory
import Problems
import ProxmoxGuests
package import StateStorage
package import Threads

/// Compares the address tags of this host's guests with their addresses, and asks `TagHelper` to
/// write those that differ.
package actor TagWatch {
    /// The last request for a guest. It is repeated if the file has changed, or has failed.
    private struct Attempt {
        let request: TagRequest
        let file: FileStamp
        var reply = TagReply.done
        var failures = 0
        var retry: ContinuousClock.Instant?
    }

    private static let longestRetrySeconds = 600

    private let configuration: Configuration
    private let stateStore: StateStore
    private let parts: PartStatus
    private var ledger = TagLedger()
    private var attempts: [UInt32: Attempt] = [:]
    /// The cached tag choices, keyed by VMID, and the log index at which they were computed.
    private var choices: (index: UInt64, all: [UInt32: TagChoice]) = (0, [:])

    package init(
        _ configuration: Configuration, stateStore: StateStore, parts: PartStatus
    ) {
        self.configuration = configuration
        self.stateStore = stateStore
        self.parts = parts
    }

    private var isOn: Bool { configuration.writesAddressTags == true }

    /// Runs until the task is cancelled.
    ///
    /// - Parameter changed: sent when the cluster's state has changed.
    /// - Parameter rollbacks: the guests that were rolled back since the last call.
    package func run(
        changed: Signal, picture: @Sendable () -> ObservedHost?,
        rollbacks: @Sendable () -> Set<UInt32>
    ) async {
        guard configuration.writesAddressTags != nil else { return show([:], problems: []) }
        defer { stateStore.failures.clear(.keepingTagLedger) }
        let folder = try? DataDirectory.open(configuration.dataDirectory)
        var saved = folder.flatMap { try? TagLedger.read(TagLedger.fileName, in: $0, remedy: "") }
        if isOn, let saved { ledger = saved }
        while !Task.isCancelled {
            // Tags that went with a rollback do not count as removed.
            for vmid in rollbacks() { ledger[vmid].tags = [] }
            var next: Attempt?
            if let picture = picture() { next = await compare(picture) }
            if let next { await send(next) }
            if ledger != saved { saved = save() ? ledger : nil }
            guard next == nil else { continue }
            await changed.wait(untilBeat: Beat.interval)
            await Task.pause(for: .milliseconds(300))
        }
    }

    /// Writes the ledger, and returns whether that worked.
    private func save() -> Bool {
        do {
            try DataDirectory.open(configuration.dataDirectory)
                .replace(TagLedger.fileName, with: ledger.octets)
            stateStore.failures.clear(.keepingTagLedger)
            return true
        } catch {
            stateStore.failures.set([.notWritten(.tags, reason: "\(error)")], of: .keepingTagLedger)
            return false
        }
    }

    /// Compares each guest's tags with the wanted ones and updates the status. Returns the next
    /// write to make, preferring a wrong tag to a missing one.
    private func compare(_ picture: ObservedHost) async -> Attempt? {
        await choose(for: Array(picture.guests.keys))
        forgetDeparted(picture)
        var answers: [UInt32: AddressTagsAnswer] = [:]
        var problems: [Problem] = []
        var next: Attempt?
        for (vmid, guest) in picture.guests {
            let present = AddressTag.all(in: guest.settings["tags"] ?? "")
            let choice = choices.all[vmid] ?? TagChoice(tags: [])
            var reason = choice.reason
            if let wanted = choice.tags, wanted != present {
                let plan = plan(TagRequest(vmid: vmid, tags: wanted), present, guest.kind, picture)
                reason = plan.reason
                if plan.write != nil, next == nil || !present.isEmpty { next = plan.write }
                problems += self.problems(of: guest, wanted: wanted)
            } else {
                attempts[vmid] = nil
                if choice.tags != nil { ledger[vmid].confirm(present.texts) }
            }
            guard isOn || !present.isEmpty else { continue }
            answers[vmid] = AddressTagsAnswer(tags: present.texts, reason: reason)
        }
        let failing = problems.filter { $0.code == .addressTagsFailing }.sorted().prefix(1)
        show(
            answers, problems: problems.filter { $0.code != .addressTagsFailing }.sorted() + failing
        )
        return next
    }

    /// Computes the wanted tags of these guests, unless `choices` has them for the current state.
    private func choose(for vmids: [UInt32]) async {
        guard isOn else { return }
        choices = await stateStore.read {
            [choices, filter = configuration.addressTagFilter, site = stateStore.site] state in
            var all = state.index == choices.index ? choices.all : [:]
            for number in vmids where all[number] == nil {
                let vmid = VMID(number, at: site)
                all[number] = TagChoice(for: vmid, in: state, filter: filter)
                all[number]?.label = state.guest(numbered: vmid)?.guest.label
            }
            return (state.index, all)
        }
    }

    /// Forgets the recorded tags of guests that left this host or are being restored or rolled
    /// back, so that losing them does not count as a removal by another program.
    private func forgetDeparted(_ picture: ObservedHost) {
        guard picture.locations.hasQuorum, picture.problem == nil else { return }
        attempts = attempts.filter { picture.guests[$0.key] != nil }
        for vmid in ledger.guests.keys.compactMap(UInt32.init(exactly:)) {
            let guest = picture.guests[vmid]
            if picture.locations.nodes[vmid] == nil {
                ledger[vmid] = .init()
            } else if guest == nil || ["create", "rollback"].contains(guest?.settings["lock"]) {
                ledger[vmid].tags = []
            }
        }
    }

    /// Why a guest's tags are not right yet, and the write if it is due.
    private func plan(
        _ request: TagRequest, _ present: Set<AddressTag>, _ kind: Guest.Kind,
        _ picture: ObservedHost
    ) -> (reason: String, write: Attempt?) {
        let vmid = request.vmid
        let now = Int64(WallClock.nowSeconds())
        guard picture.locations.hasQuorum else { return ("the Proxmox cluster has no quorum", nil) }
        let path = TaggedFile.path(of: vmid, kind, on: picture.node)
        guard let file = FileStamp(path) else { return ("\(path) cannot be found", nil) }
        // Once the file has rested, the observer has also seen pipam's own last write.
        guard TaggedFile.hasRested(since: file.changedSeconds, at: now) else {
            return (TagReply.restReason, nil)
        }
        var attempt = Attempt(request: request, file: file)
        if let last = attempts[vmid], last.request == request {
            if last.file == file, last.retry.map({ $0 > .now }) ?? true {
                return (last.reply.reason, nil)
            }
            attempt.failures = last.failures
        }
        ledger[vmid].compare(with: present.texts, at: now)
        guard !ledger[vmid].isStopped || request.tags.isEmpty else {
            let remedy = [Remedy.restoreTags(request.tags.texts)].line
            return ("something removed its tag twice in a week; \(remedy)", nil)
        }
        return ("pipam is about to write them", attempt)
    }

    private func send(_ planned: Attempt) async {
        var attempt = planned
        let request = attempt.request
        attempt.reply = await request.send()
        switch attempt.reply {
        case .done: ledger[request.vmid].confirm(request.tags.texts)
        case .refused: break
        case .later, .failed:
            // An interrupted write may have removed tags.
            ledger[request.vmid].tags.removeAll { !request.tags.texts.contains($0) }
            attempt.failures += 1
            let seconds = min(2 << min(attempt.failures, 10), Self.longestRetrySeconds)
            attempt.retry = .now + .seconds(seconds)
        }
        attempts[request.vmid] = attempt
    }

    private func problems(of guest: HostGuest, wanted: Set<AddressTag>) -> [Problem] {
        let vmid = VMID(guest.vmid, at: stateStore.site)
        let name = choices.all[guest.vmid]?.label ?? "guest \(vmid)"
        if ledger[guest.vmid].isStopped, !wanted.isEmpty {
            return [.addressTagRemoved(from: vmid, label: name, tags: wanted.texts)]
        }
        guard let last = attempts[guest.vmid], last.failures > 1,
            case .failed(let reason) = last.reply
        else { return [] }
        return [
            .addressTagsFailing(of: name, reason: reason, isHelperDown: last.reply == .unreachable)
        ]
    }

    private func show(_ answers: [UInt32: AddressTagsAnswer], problems: [Problem]) {
        if answers != parts.current.addressTags { parts.update { $0.addressTags = answers } }
        parts.set(problems, of: .addressTags)
    }
}
