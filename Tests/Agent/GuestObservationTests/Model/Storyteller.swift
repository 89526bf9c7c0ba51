import TestSupport

/// Makes up the story of a seed. Each story dwells on a few subjects, so that their events meet.
struct Storyteller {
    private enum Subject: CaseIterable {
        case wire, leases, proxmox, muddle, devices, router
        case entries, records, names, pipam, backups, rack
    }

    private static let vmids: [UInt32] = [100, 101, 102, 103]
    private static let devices = ["phone", "tv", "printer"]
    private static let names = ["tv", "printer", "nas", "www", "g100", "g101"]

    private var random: SeededRandom

    static func story(seed: UInt64) -> Story {
        var teller = Storyteller(random: SeededRandom(seed: seed))
        var story = teller.story(isOfRack: seed % 10 == 3, hasRoutine: seed % 40 == 5)
        if seed % 4 < 2 { story.habits.append(.startsFromSetup) }
        if seed.isMultiple(of: 2) { story = teller.addingIPv6(to: story) }
        if seed.isMultiple(of: 3) { story = teller.addingLoadBalancer(to: story) }
        return seed % 5 < 2 ? teller.addingRareDays(to: story) : story
    }

    /// Strews in what leaves an address in use that no guest is known to have.
    private mutating func addingRareDays(to story: Story) -> Story {
        var events: [Event] = []
        for event in story.events { events += (random.oneIn(5) ? rareDay() : []) + [event] }
        return Story(habits: story.habits, events: events)
    }

    private mutating func rareDay() -> [Event] {
        let vmid = random.pick(Self.vmids)
        let on = { (events: [GuestEvent]) in events.map { Event.guest(vmid, $0) } }
        let stop = GuestEvent.stops(releases: false)
        let settled = on([.takes(own(vmid), announces: true)]) + [.rest] + on([stop])
        return switch number(0...7) {
        case 0: on([.runsMacvlan])
        case 1: on([.isDestroyed, .isImported])
        case 2: settled + on([.getsNewNIC])
        case 3: settled + [.seconds(6)] + on([.emigrates])
        case 4: on([.changesCloudInit])
        case 5: settled + on([.becomesTemplate]) + Story.clone(104, from: vmid)
        case 6: Story.failover
        default: on([.stopsServing]) + [.scan]
        }
    }

    /// Strews in addresses that come to be behind guests, and move between them.
    private mutating func addingLoadBalancer(to story: Story) -> Story {
        var events: [Event] = []
        for event in story.events {
            let move = Event.guest(random.pick(Self.vmids), .serves(number(210...212)))
            events += (random.oneIn(4) ? [move] : []) + [event]
        }
        return Story(habits: story.habits, events: events)
    }

    /// Strews in what changes IPv6 addresses.
    private mutating func addingIPv6(to story: Story) -> Story {
        var events: [Event] = []
        for event in story.events {
            let vmid = random.pick(Self.vmids)
            let way = random.pick(Machine.IPv6.allCases)
            let reboot = Event.guest(vmid, .reboots(with: way))
            let changes: [Event] = [
                reboot, reboot, reboot, reboot, .guest(vmid, .moves), .guest(vmid, .moves),
                .router(.dropsIPv6), .pipam(.reloads),
            ]
            events += (random.oneIn(5) ? [random.pick(changes)] : []) + [event]
        }
        return Story(habits: story.habits, events: events)
    }

    private mutating func story(isOfRack: Bool, hasRoutine: Bool) -> Story {
        let habits = Story.Habit.allCases.filter { $0 != .startsFromSetup && random.oneIn(3) }
        var story = Story(habits: habits, events: [])
        var subjects = (0..<4).map { _ in random.pick(Subject.allCases) } + [.wire]
        if isOfRack { subjects += [.backups] + repeatElement(.rack, count: 24) }
        if !random.oneIn(3) { story.events.append(.edit(.addsSecondNetwork)) }
        for vmid in Self.vmids.prefix(isOfRack ? 0 : 3) {
            story.events += [.guest(vmid, creation(of: vmid)), .guest(vmid, .boots(lease()))]
        }
        for _ in 0..<2 {
            for _ in 0..<(isOfRack ? 60 : 14) {
                story.events.append(event(about: random.pick(subjects)))
                if random.oneIn(4) { story.events.append(.seconds(random.pick([1, 6, 20, 50]))) }
                if random.oneIn(isOfRack ? 40 : 12) {
                    story.events.append(.days(random.pick([1, 3, 35, 90])))
                }
            }
            story.events.append(.rest)
        }
        if hasRoutine { story.events += [.routine, .rest] }
        return story
    }

    private mutating func number(_ range: ClosedRange<Int>) -> Int {
        .random(in: range, using: &random)
    }

    private mutating func lease() -> Int { number(0...5) }

    /// One of three addresses that no other guest takes.
    private mutating func own(_ vmid: UInt32) -> Int { Int(vmid) - 90 + 4 * number(0...2) }

    private mutating func creation(of vmid: UInt32) -> GuestEvent {
        .isCreated(
            random.pick(Machine.Kind.allCases), nics: random.pick([1, 1, 2]),
            configured: random.oneIn(3) ? own(vmid) : nil)
    }

    private mutating func event(about subject: Subject) -> Event {
        let vmid = random.pick(Self.vmids)
        let device = random.pick(Self.devices)
        switch subject {
        case .wire, .proxmox, .muddle: return .guest(vmid, event(of: vmid, about: subject))
        case .leases:
            let events: [GuestEvent] = [
                .losesDHCPClient(keepsAddress: random.oneIn(3)), .stops(releases: random.oneIn(2)),
                .boots(0),
            ]
            return random.oneIn(4) ? .device(device, .leases(0)) : .guest(vmid, random.pick(events))
        case .devices:
            let events: [DeviceEvent] = [
                .leases(0), .leases(lease()), .takes(number(10...25)), .leaves, .changesMAC,
            ]
            return random.oneIn(5)
                ? .edit(.namesDevice(device)) : .device(device, random.pick(events))
        case .router:
            return .router(
                random.pick([.getsNewPrefix, .getsNewPrefix, .losesWAN, .forgetsLeases]))
        case .entries, .records, .names: return .edit(edit(about: subject))
        case .pipam: return .pipam(random.pick([.stops, .starts, .restarts]))
        case .backups:
            let restore = PipamEvent.isRestored(afterSeconds: random.pick([0, 50]))
            return .pipam(random.pick([.isBackedUp, restore]))
        case .rack: return rackEvent()
        }
    }

    private mutating func event(of vmid: UInt32, about subject: Subject) -> GuestEvent {
        let other = random.pick(Self.vmids)
        let flag = random.oneIn(2)
        let events: [GuestEvent] =
            switch subject {
            case .wire:
                [
                    .leases(lease()), .leases(0), .renews, .takes(own(vmid), announces: flag),
                    .togglesAgent, .togglesCable, .migrates,
                    .losesDHCPClient(keepsAddress: flag),
                ]
            case .proxmox:
                [creation(of: vmid), .isDestroyed, .isRenamed(random.pick(Self.names)), .migrates]
            default: [.isCloned(from: other), .getsSharedAddress, .forges(of: other)]
            }
        let power: [GuestEvent] = [.boots(lease()), .boots(0), .stops(releases: flag)]
        return random.pick(events + power)
    }

    private mutating func edit(about subject: Subject) -> EditEvent {
        let names = Self.names.shuffled(using: &random)
        let name = names[0]
        let other = names[1]
        let some = Array(names.prefix(3))
        let vmid = random.pick(Self.vmids)
        let number = number(18...25)
        let events: [EditEvent] =
            switch subject {
            case .entries:
                [
                    .claims(name), .releases(name), .keepsNextAddress(name), .removesEntry(name),
                    .renamesEntry(name, to: other), .aliasesEntry(name, as: other),
                ]
            case .records:
                [
                    .importsZone(some, from: number, merges: random.oneIn(2)), .removesOldLeases,
                    .setsRecord(name, number), .addsCNAME(name, to: other), .removesRecord(name),
                ]
            default:
                [
                    .renamesGuest(vmid, to: name), .aliasesGuest(vmid, as: name), .hidesGuest(vmid),
                    .unsetsGuest(vmid), .addsCNAME(name, to: "g\(vmid)"),
                ]
            }
        let domain = random.pick(["home.example.", "lab.home.example.", Rack.domain])
        let always: [EditEvent] = [
            .importsHosts(some, from: number), .changesDomain(domain, approves: !random.oneIn(4)),
            .followsAdvice, .undoes, .undoes,
        ]
        return random.pick(events + always)
    }

    private mutating func rackEvent() -> Event {
        let vmid = UInt32(number(110...119))
        let name = "c\(number(1...20))"
        let place = number(1...30)
        return switch number(0...20) {
        case 0...4: .rack(.claim(name, nil))
        case 5: .rack(.claim(name, place))
        case 6...9: .rack(.create(vmid, name, place))
        case 10, 11: .guest(vmid, .isDestroyed)
        case 12: .guest(vmid, random.pick([.boots(0), .stops(releases: false)]))
        case 13: .rack(.release(name))
        case 14: .rack(.resize(random.pick(["10.0.5.0/27", "10.0.5.0/24", "10.0.4.0/23"])))
        case 15: .pipam(.restarts)
        case 16...18: .rack(.place(random.pick(Rack.Use.placeable), place))
        default: .seconds(random.pick([60, 700, 2_000]))
        }
    }
}
