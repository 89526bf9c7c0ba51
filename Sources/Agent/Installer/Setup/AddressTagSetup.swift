import Control
import Inventory
import ProxmoxGuests
import TerminalText

/// What `setup --address-tags` and `--no-address-tags` show. The agents do the writing.
struct AddressTagSetup {
    /// A guest whose tags differ from those that it should have.
    private struct Change {
        var guest: GuestListAnswer.GuestSummary
        var file: TaggedFile
        let wanted: Set<AddressTag>

        /// Lists the guest's tags to remove (-) and add (+). `obstacle` is why that must wait.
        func line(obstacle: String?) -> String {
            let steps =
                file.addressTags.subtracting(wanted).texts.map { "- \($0)" }
                + wanted.subtracting(file.addressTags).texts.map { "+ \($0)" }
            let note = obstacle.map { "  (not now: \($0))" } ?? ""
            return "  \(guest.id) \(guest.name ?? ""):  \(steps.joined(separator: "  "))\(note)"
                .printable + "\n"
        }
    }

    /// `true` for `--address-tags`, `false` for `--no-address-tags`.
    let isOn: Bool
    let client: ControlClient

    /// Throws unless this is a Proxmox host.
    static func check(on host: SetupHost) throws(ControlError) {
        guard host.isProxmox else {
            throw .invalid(
                "only pipam on a Proxmox VE host can write address tags",
                remedy: "leave the option out, or install pipam on the host")
        }
    }

    /// What will be added and removed.
    func preview() async -> String {
        let changes = await changes()
        let lines =
            changes?.map { $0.line(obstacle: $0.file.obstacle) }.joined()
            ?? "  pipam cannot list them, since its agent does not answer.\n"
        let list =
            "\nTags to add (+) and remove (-) in Proxmox:\n"
            + (lines.isEmpty ? "  none now\n" : lines)
        guard isOn else { return list }
        return list + """

            Every tag of the form ip-10.0.5.11 is pipam's from now on. All others stay.
            Proxmox shows tags as dots. To read them, open Datacenter > Options >
            Tag Style Override, and set Tree Shape to Full.
            If Terraform manages guests, first give each lifecycle { ignore_changes = [tags] }.
            Otherwise it removes the tag, and may reboot the guest to do so.

            """
    }

    /// Waits while the hosts remove the tags, and lists those that are left.
    func awaitRemoval() async throws {
        let patience = Duration.seconds(TaggedFile.restSeconds + 20)
        try StandardStreams.emit(
            prose: "\nRemoving the tags. A guest that was just changed takes a minute ...\n")
        var left = await changes()
        var end = ContinuousClock.now + patience
        while .now < end, let former = left, former.contains(where: { $0.file.obstacle == nil }) {
            try await Task.sleep(for: .seconds(1))
            left = await remaining(of: former)
            if left?.count != former.count { end = .now + patience }
        }
        guard let left else {
            return try StandardStreams.emit(prose: "That waits until the agent runs.\n")
        }
        try StandardStreams.emit(
            prose: left.isEmpty
                ? "No address tag is left.\n" : "These are left, until pipam may remove them:\n")
        for change in left {
            let shown = try? await client.answer(to: GuestAPI.show(.init(change.guest.id)))
            let obstacle = change.file.obstacle ?? shown?.addressTags?.reason
            try StandardStreams.emit(
                prose: change.line(
                    obstacle: obstacle ?? "pipam on \(change.guest.node) does not answer"))
        }
    }

    /// Rereads the guests' configuration files, and returns the changes of guests that still have
    /// address tags. If a file cannot be read, its tags count as present: the guest may have
    /// migrated.
    private func remaining(of changes: [Change]) async -> [Change] {
        var left: [Change] = []
        for var change in changes {
            if file(of: change.guest) == nil,
                let list = try? await client.answer(
                    to: GuestAPI.list(.init(name: change.guest.name)))
            {
                let present = list.guests.first { $0.id == change.guest.id && !$0.isGone }
                guard let present else { continue }
                change.guest = present
            }
            change.file = file(of: change.guest) ?? change.file
            if !change.file.addressTags.isEmpty { left.append(change) }
        }
        return left
    }

    /// The guests whose address tags have to change; `nil` if the agent does not answer.
    private func changes() async -> [Change]? {
        var query = GuestQuery()
        query.showsAddressTags = isOn
        // The setting counts for this site's guests alone.
        query.filter.site = try? await client.answer(to: SiteAPI.list()).own?.name
        let guests = try? await client.answer(to: GuestAPI.list(query)).guests
        return guests?.filter { !$0.isGone }.compactMap(change)
    }

    private func change(of guest: GuestListAnswer.GuestSummary) -> Change? {
        guard let tags = isOn ? guest.addressTags : [], let file = file(of: guest) else {
            return nil
        }
        let wanted = Set(tags.compactMap(AddressTag.init(tag:)))
        return file.addressTags == wanted ? nil : Change(guest: guest, file: file, wanted: wanted)
    }

    private func file(of guest: GuestListAnswer.GuestSummary) -> TaggedFile? {
        let path = TaggedFile.path(
            of: guest.vmid, guest.type == "lxc" ? .lxc : .qemu, on: guest.node)
        return (try? SettingsFile.read(path)).map(TaggedFile.init)
    }
}
