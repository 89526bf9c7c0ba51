import ClusterState
import Control
import Inventory
import Records
import Zones

@testable import Operations

/// The world, its operator and pipam, living through a story.
struct Home {
    /// What people have told pipam. A restore brings back that of its backup.
    struct Books {
        var notebook = Notebook()
        /// `nil` until the story needs that network.
        var rack: Rack?
        /// The router's records, by name and type.
        var written: [String: String] = [:]
        /// Those that the operator may have removed, so that an undo brings them back.
        var removed: Set<Notebook.Line> = []
        /// The machine that the notebook means by each VMID.
        var serials: [UInt32: Int] = [:]
        /// The guests of a restored backup that no longer exist.
        var missing: [UInt32: Machine] = [:]

        /// All that DNS may have from the router.
        var routers: Set<Notebook.Line> { removed.union(written.map { .init($0, $1) }) }
    }

    var world: World
    var pipam: Installation
    var books = Books()
    /// The edits that can be undone, the latest last.
    var edits: [(number: UInt64, before: Notebook, after: Notebook)] = []
    /// The situations that checks have met.
    var exercised: Set<String> = []
    private var backup: (text: String, books: Books, world: World)?
    private(set) var restoredAt: Int?

    init(habits: [Story.Habit]) throws {
        world = World(habits: habits)
        pipam = try Installation(
            asks: !habits.contains(.hostsDoNotAsk), isFromSetup: habits.contains(.startsFromSetup))
    }

    var notebook: Notebook { books.notebook }

    mutating func live(_ events: [Event]) async throws {
        try start()
        try await moveIn()
        for event in events { try await perform(event) }
    }

    mutating func perform(_ event: Event) async throws {
        let lines = world.diary.count
        switch event {
        case .guest(let vmid, let event):
            // The rack's books are exact to the second.
            if world.guests[vmid]?.fixed?.isInRack == true { try start() }
            world.perform(event, on: vmid)
        case .device(let name, let event): world.perform(event, on: name)
        case .router(let event): world.perform(event)
        case .edit(let event): if world.isHeard { try await perform(event) }
        case .rack(let event): if world.isHeard { try await perform(event) }
        case .pipam(let event): try await perform(event)
        case .seconds(let count): try count > 600 ? leap(count) : pass(count)
        case .days(let count): try leap(count * 86_400)
        case .scan: if world.isHeard { try await scan() }
        case .rest: try await rest()
        case .routine: try await checkThatStateDoesNotGrow()
        }
        guard world.diary.count > lines else { return }
        try pass(1)
        try checkThatConflictsAreReported()
    }

    private mutating func rest() async throws {
        try start()
        let awaitsLease = world.guests.values.contains { $0.client.isDead || !$0.lost.isEmpty }
        // Without questions, a doubt takes a minute from a VM's next ARP request.
        try pass(awaitsLease ? 145 : asks ? 90 : 110)
        world.settle()
        world.note("the world has come to rest")
        try await checkInvariants()
    }

    // MARK: Time

    mutating func pass(_ seconds: Int) throws {
        try deliver()
        let end = world.time + seconds
        while world.time < end {
            let step = min(end - world.time, World.beatSeconds - world.time % World.beatSeconds)
            try pipam.hosts.pass(step, world.answers)
            world.pass(step)
            try deliver()
        }
    }

    /// Lets what is under way end, and then skips a long time.
    mutating func leap(_ seconds: Int) throws {
        try pass(World.beatSeconds)
        pipam.hosts.skip(seconds)
        world.leap(seconds)
        try deliver()
        try pipam.hosts.apply(.advance)
        try pass(1)
    }

    /// Shows pipam what can be seen of the world, and lets the books follow.
    private mutating func deliver() throws {
        for sign in exchange(&world.signs, with: []) {
            try pipam.see(sign)
            if case .update(let label, let address) = sign { writeLease(label, at: address) }
        }
        for (vmid, guest) in world.guests
        where books.serials.updateValue(guest.serial, forKey: vmid) != guest.serial {
            // names-and-entries.md: what is set for a guest lasts until the guest is deleted.
            books.notebook.lines = notebook.lines.filter { $0.subject != "guest \(vmid)" }
            books.missing[vmid] = nil
        }
        if world.isHeard, !world.devices.isEmpty { try pipam.bridges.ask(world, on: &pipam.hosts) }
        // backups.md: pipam waits 30 days for the guests of a backup.
        if world.time >= (restoredAt ?? 0) + 30 * 86_400 { books.missing = [:] }
        let missing = Array(books.missing.values)
        let notebook = notebook
        books.rack?.review(world, missing: missing, notebook)
    }

    /// The router removes the names that it wrote for an address, and writes the new one.
    private mutating func writeLease(_ label: String?, at address: IPAddress) {
        let name = label.map { "\($0).\(notebook.domain)" }
        let reverse = "\(DomainName(reverseOf: address))"
        if let former = books.written["\(reverse) PTR"],
            books.written["\(former) A"] == "\(address)",
            former != name, pipam.update(former, .a, to: nil)
        {
            books.written["\(former) A"] = nil
        }
        if let name, pipam.update(name, .a, to: address.octets) {
            books.written["\(name) A"] = "\(address)"
        }
        if (name ?? books.written["\(reverse) PTR"]) != nil,
            pipam.update(reverse, .ptr, to: name.flatMap { DomainName($0)?.wire })
        {
            books.written["\(reverse) PTR"] = name
        }
    }

    // MARK: pipam's own life

    private mutating func perform(_ event: PipamEvent) async throws {
        switch event {
        case .starts: try start()
        case _ where !world.isHeard: break
        case .reloads:
            world.note("pipam reads its configuration again")
            try pipam.hosts.reload()
            for (vmid, _) in world.running { world.poll(vmid) }
        case .stops, .restarts:
            world.note("pipam stops")
            world.isHeard = false
            pipam.stop()
            pipam.hosts.state = try ReplicatedState(snapshot: pipam.state.snapshot())
            if case .restarts = event { try start() }
        case .isBackedUp:
            world.note("the operator makes a backup")
            backup = (
                try await pipam.operate { try await $0.backups.backup(.init()) }, books, world
            )
        case .isRestored(let seconds): try await restore(after: seconds)
        }
    }

    mutating func start() throws {
        guard !pipam.hosts.isListening else { return }
        world.note("pipam starts")
        // It learns only now which guests are gone.
        for vmid in world.destroyed.keys where pipam.hosts.unreportedEnds.contains(vmid) {
            world.destroyed[vmid]?.times.power = world.time
        }
        world.isHeard = true
        world.silentSeconds = world.silentSeconds.map { _ in 0 }
        try pipam.hosts.start()
        for vmid in world.guests.keys {
            world.guests[vmid]?.times.port = world.time
            world.guests[vmid]?.shownName = nil
        }
        for (vmid, _) in world.running { world.poll(vmid) }
        world.letDevicesSpeak()
        world.writeLeases()
        try deliver()
    }

    private mutating func restore(after seconds: Int) async throws {
        guard let backup else { return }
        world.note("all hosts are lost, and set up anew")
        try pipam.setUp()
        world.forgetEvidence(since: backup.world)
        try start()
        try pass(seconds)
        world.note("the operator restores the backup")
        try await pipam.operate {
            try await $0.restores.restore(.init(text: Array(backup.text.utf8)))
        }
        world.preferredSeconds = 0
        world.silentSeconds = world.silentSeconds.map { _ in 0 }
        books = backup.books
        edits = []
        restoredAt = world.time
        books.missing = books.missing.merging(backup.world.guests) { $1 }.filter {
            world.guests[$0.key] == nil && world.templates[$0.key] == nil
        }
        world.destroyed = backup.world.destroyed.filter {
            world.guests[$0.key] == nil && world.templates[$0.key] == nil
        }
        try pipam.hosts.reportAll()
        try pipam.hosts.reportGone(books.missing.keys.sorted())
        for use in [Rack.Use.behindVM, .nextAddress, .backupNIC] {
            for number in books.rack?.placed[use] ?? [] { try pipam.place(use, at: number) }
        }
        try pipam.hosts.apply(.advance)
        try deliver()
        try checkThatWorkIsKept()
        exercised.insert("restore")
        world.letDevicesSpeak()
        world.writeLeases()
    }
}
