import ChildProcesses
import ConfigurationFiles
import GuardedFiles
import HostNetwork
import Inventory
import OpenSSL
import ProxmoxGuests
import TerminalText
import Threads

/// Writes one guest's address tags with `qm set` or `pct set`. It runs as root, and checks every
/// rule itself, so that a faulty agent can do no more than show a wrong address.
struct TagWriter {
    /// How long `qm` or `pct` may take. They wait ten seconds for a guest's lock.
    static let timeoutSeconds = 120

    private let request: TagRequest
    private let kind: Guest.Kind
    private let path: String

    /// Finds the guest on this host.
    init(_ request: TagRequest) throws(TagReply) {
        let proxmox = ProxmoxFileSystem(root: Configuration.Cluster.proxmoxRoot)
        guard let members = try? proxmox.members() else { throw .later("/etc/pve is not mounted") }
        guard members.isQuorate else { throw .later("the Proxmox cluster has no quorum") }
        let places = [Guest.Kind.qemu, .lxc].map {
            (kind: $0, path: TaggedFile.path(of: request.vmid, $0, on: members.node))
        }
        guard let place = places.first(where: { FileStamp($0.path) != nil }) else {
            throw .later("it is not on \(members.node)")
        }
        self.request = request
        kind = place.kind
        path = place.path
    }

    func write() throws(TagReply) {
        let octets = try read()
        let file = TaggedFile(octets)
        guard file.addressTags != request.tags else { return }
        if file.isTemplate, !request.tags.isEmpty { throw .refused("it is a template") }
        if let obstacle = file.obstacle { throw .refused(obstacle) }
        try checkMoment(for: file)
        try checkSyntax()
        try checkMoment(for: file)
        let tags = file.tags(with: request.tags).joined(separator: ";")
        let change = tags.isEmpty ? ["--delete", "tags"] : ["--tags", tags]
        // With the digest, Proxmox writes only if the file is still the one that was checked.
        let result = try run("set", change + ["--digest", SHA1Hasher.text(of: octets)])
        // An error does not mean that nothing was written.
        let after = try read()
        guard TaggedFile(after).addressTags == request.tags else {
            throw after == octets ? failure("set", result) : .later(TagReply.restReason)
        }
        StandardStreams.complain("\(program) set \(request.vmid) \(change.joined(separator: " "))")
    }

    /// Throws unless the settings, the guest's run state and the age of its configuration file
    /// allow a write now. Proxmox's `--digest` check covers none of these.
    private func checkMoment(for file: TaggedFile) throws(TagReply) {
        let isOn: Bool?
        do {
            isOn = try ConfigurationFile.writesAddressTags()
        } catch {
            throw .failed("the settings cannot be read; see pipam check-config")
        }
        guard let isOn, isOn || request.tags.isEmpty else { throw .later("address tags are off") }
        guard !isOn || file.isTemplate || HostFiles().hasProcesses(request.vmid, kind) else {
            throw .later("it does not run")
        }
        guard let changed = FileStamp(path)?.changedSeconds,
            TaggedFile.hasRested(since: changed, at: Int64(WallClock.nowSeconds()))
        else { throw .later(TagReply.restReason) }
    }

    /// Throws if Proxmox cannot parse a line of the guest's file, since a write would drop that
    /// line. Proxmox's warnings quote such lines, passwords too, so they stay out of the reply.
    private func checkSyntax() throws(TagReply) {
        let result = try run("config", [])
        let warnings = result.errors.split(separator: "\n").filter(isAboutFile)
        guard warnings.allSatisfy(isDeprecation) else {
            throw .refused(
                "Proxmox cannot parse a line of its file, and a write would drop that line; "
                    + "\(program) config \(request.vmid) shows it")
        }
        guard result.status == 0 else { throw failure("config", result) }
    }

    /// Whether a line of `qm` or `pct` error output is about the guest's configuration file.
    private func isAboutFile(_ line: Substring) -> Bool { line.contains("vm \(request.vmid) - ") }

    /// Whether a warning has the form "vm 104 - KEY is deprecated, ...". Proxmox keeps such a
    /// setting when it writes the file.
    private func isDeprecation(_ line: Substring) -> Bool {
        let start = "vm \(request.vmid) - "
        let afterKey = line.dropFirst(start.count).drop { $0 != " " }
        return line.hasPrefix(start) && afterKey.hasPrefix(" is deprecated")
    }

    private var program: String { kind == .qemu ? "qm" : "pct" }

    private func run(_ verb: String, _ options: [String]) throws(TagReply) -> ChildProgram.Result {
        guard let child = ChildProgram(named: program) else {
            throw .failed("\(program) was not found")
        }
        do {
            return try child.execute(
                [verb, "\(request.vmid)"] + options, deadline: .seconds(Self.timeoutSeconds))
        } catch {
            throw .failed(error.reason)
        }
    }

    private func failure(_ verb: String, _ result: ChildProgram.Result) -> TagReply {
        let line = result.errors.split(separator: "\n").last { !isAboutFile($0) }
        return .failed("\(program) \(verb) failed: \(line ?? "exit status \(result.status)")")
    }

    private func read() throws(TagReply) -> [UInt8] {
        do {
            return try FileContent(path: path, maximumOctets: ProxmoxFileSystem.maximumOctets)
                .octets
        } catch {
            throw .later("\(path) cannot be read: \(error.reason)")
        }
    }
}
