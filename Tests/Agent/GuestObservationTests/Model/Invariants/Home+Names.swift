import Inventory
import Problems

/// Every name leads to its machine, or a problem names it, as far as any source could know.
extension Home {
    mutating func checkThatNamesLeadToMachines(_ answers: Answers) throws {
        for (vmid, guest) in world.guests.sorted(by: { $0.key < $1.key }) where !isHidden(vmid) {
            try guest.isRunning
                ? check(running: guest, vmid, answers) : check(stopped: guest, vmid, answers)
            guard isRight(guest, vmid, answers), !isNameContested(vmid), let name = name(of: vmid)
            else { continue }
            try checkIPv6(of: guest, vmid, name: name, answers)
            for alias in notebook.values(of: "guest \(vmid)", "alias") {
                let found = answers.addresses(of: "\(alias).\(notebook.domain)")
                try expect(
                    found == answers.addresses(of: name) || answers.tell(of: vmid)
                        || !guest.isRunning,
                    "the alias \(alias) of \(vmid) leads to \(found)")
            }
        }
        try checkDevices(answers)
        try checkForStrayNames(answers)
    }

    private func expect(_ holds: Bool, _ finding: @autoclosure () -> String) throws {
        try require(holds, .namesLeadToMachines, finding())
    }

    private mutating func check(running guest: Machine, _ vmid: UInt32, _ answers: Answers) throws {
        let finding = "\(vmid) has \(wanted(of: guest, vmid)), and DNS \(found(vmid, answers))"
        if world.hasLostAddresses(guest) {
            // Only a question shows that, and only the lease says when to ask.
            guard asks, guest.evidence.wasHeardLeasing, setAddresses(of: vmid).isEmpty,
                world.time >= max(guest.times.renewal, guest.times.port) + world.leaseSeconds + 45
            else { return }
            exercised.insert("expired lease")
            // name-rules.md: the name stays, and status says so.
            let isTold =
                hasObstacle(guest, vmid, answers)
                ? answers.tell(of: vmid)
                : isRight(guest, vmid, answers)
                    && answers.problems.contains {
                        $0.code == .guestAddressSilent && $0.vmids == [vmid]
                    }
            return try expect(isTold, "\(finding); no problem says that it lost its lease")
        }
        if isRight(guest, vmid, answers) {
            exercised.insert("named \(guest.kind)")
            return
        }
        // name-rules.md: a NIC gets one address, and not one that another guest has.
        if guest.hasShared, isAddressContested(guest, vmid),
            name(of: vmid).map({ answers[$0, "A"] })?.contains("\(World.shared)") == true
        {
            return
        }
        // A quiet VM has shown nothing since anybody listens.
        guard guest.evidence.isPlain else { return }
        try expect(hasObstacle(guest, vmid, answers), finding)
        // name-rules.md: a VM has two minutes to boot before it is listed for lack of an address.
        let isBooting =
            found(vmid, answers).isEmpty
            && world.time <= max(guest.times.power, guest.times.port) + 120
        try expect(answers.tell(of: vmid) || isBooting, "\(finding); no problem names it")
    }

    private mutating func check(stopped guest: Machine, _ vmid: UInt32, _ answers: Answers) throws {
        // What a guest did not show before it stopped, nobody knows. name-rules.md: a stopped guest
        // without a lease goes by its configuration.
        guard guest.evidence.isPlain, !hasObstacle(guest, vmid, answers) else { return }
        let found = found(vmid, answers)
        let users = world.users
        let lost = guest.lost.filter { found.contains("\($0)") }
        // name-rules.md: a disconnected NIC counts only if no other has an address.
        let kept =
            guest.plugged.isEmpty && lost.isEmpty
            ? Array(guest.addresses.values) : guest.plugged.map(\.value)
        let had = Set(kept.filter { notebook.domain(of: $0) != nil }.map { "\($0)" })
        try expect(
            found.subtracting(lost.map { "\($0)" }) == had,
            "\(vmid) stopped with \(had), and DNS has \(found)")
        if guest.lost.contains(where: { users[$0] != nil }) { exercised.insert("reused lease") }
        for address in lost where users[address] != nil {
            // name-rules.md: while a lease runs or its time is unknown, another user is only a
            // notice.
            let isFinished =
                guest.kind != .container && guest.evidence.wasHeardLeasing
                && world.time > max(guest.times.power, guest.times.port) + world.leaseSeconds
            // A guest that is not known at the address has a check of its own.
            let isUnknown = world.running.contains {
                $0.value.addresses.values.contains(address)
                    && !self.found($0.key, answers).contains("\(address)")
            }
            try expect(
                isUnknown || !isFinished && answers.tell(of: vmid),
                "the name of \(vmid), which is stopped, leads to another machine at \(address)")
        }
    }

    private mutating func checkDevices(_ answers: Answers) throws {
        for (label, device) in world.devices.sorted(by: { $0.key < $1.key }) {
            guard let address = device.address else { continue }
            let entries = notebook.lines.filter { $0.value == device.mac }.map(\.subject)
            var names =
                entries.contains("entry \(address)")
                ? []
                : entries.flatMap { notebook.values(of: $0) }
                    .filter { $0.hasSuffix(".") && !$0.contains(" ") }
            // name-rules.md: a guest's name covers a key's, which only `record list` shows.
            if device.hasLease, owners(of: label).isEmpty,
                (books.written["\(label).\(notebook.domain) A"] ?? "\(address)") == "\(address)"
            {
                names.append("\(label).\(notebook.domain)")
            }
            for name in names {
                exercised.insert("named device")
                let found = answers.addresses(of: name)
                try expect(
                    found.contains("\(address)") || answers.tell(of: name),
                    "the \(label) has \(address), and \(name) leads to \(found)"
                )
            }
        }
    }

    /// DNS has the operator's records, and no name that nobody has.
    private func checkForStrayNames(_ answers: Answers) throws {
        for line in notebook.lines where line.isRecord {
            try expect(
                answers.dns[line.subject]?.contains(line.value) == true
                    || answers.tell(of: line.owner),
                "DNS lacks \(line)")
        }
        let domains: [String?] = [
            Rack.domain, notebook.domain, notebook.domain(of: .lan(1, nic: 1)),
        ]
        for line in ["A", "AAAA", "CNAME"].flatMap(answers.records)
        where !notebook.lines.contains(line) && !books.routers.contains(line) {
            let parts = line.owner.split(separator: ".", maxSplits: 1).map(String.init)
            try expect(
                domains.contains(parts[1])
                    && (ListeningHosts.nodes.contains(parts[0]) || !owners(of: parts[0]).isEmpty),
                "\(line) belongs to nobody")
        }
    }
}
