/// What happens in a home. An event that does not fit its moment does nothing, so any part of a
/// story is a story too.
struct Story {
    enum Habit: String, CaseIterable {
        case shortLeases = "Leases last 100 seconds instead of a day."
        /// As dnsmasq does; radvd leaves it out.
        case routerDeprecates = "The router advertises its former prefix as deprecated."
        case routerNamesGuests = "The router writes the names of guests too."
        case hostsDoNotAsk = "The hosts listen, but do not ask VMs."
        case startsFromSetup = "The home's network is the one that setup has written."
    }

    var habits: [Habit] = []
    var events: [Event]
}

/// Numbers without a label are the last part of an address, or choose among the free ones.
enum Event {
    case guest(UInt32, GuestEvent)
    case device(String, DeviceEvent)
    case router(RouterEvent)
    case edit(EditEvent)
    case rack(RackEvent)
    case pipam(PipamEvent)
    case seconds(Int)
    case days(Int)
    /// The operator scans the home's network.
    case scan
    /// The world comes to rest, and all invariants are checked.
    case rest
    /// Months pass in which as much goes as comes.
    case routine
}

enum GuestEvent {
    case isCreated(Machine.Kind, nics: Int, configured: Int?)
    case isCloned(from: UInt32)
    case isRenamed(String)
    case isDestroyed, migrates, togglesAgent, togglesCable
    case boots(Int)
    case stops(releases: Bool)
    case leases(Int)
    case renews
    case takes(Int, announces: Bool)
    case losesDHCPClient(keepsAddress: Bool)
    case getsSharedAddress
    /// A load balancer in it takes an address, which none of its interfaces shows.
    case serves(Int)
    case forges(of: UInt32)
    /// From inside, so that its port stays.
    case reboots(with: Machine.IPv6)
    /// To the bridge without IPv6, or back.
    case moves
    /// A container starts before the router does, and has no address until it `findsRouter`.
    case bootsAlone
    case findsRouter
    /// Its load balancers and macvlan containers go, and say nothing.
    case stopsServing
    /// A container in it gets an address, with a MAC address of its own.
    case runsMacvlan
    /// A server is switched off, and becomes a VM with the same MAC address.
    case isImported
    /// While it is stopped, its first NIC gets another MAC address.
    case getsNewNIC
    /// It is stopped, is heard from another cluster, and is destroyed here.
    case emigrates
    /// While it runs, cloud-init gets another address for its next start.
    case changesCloudInit
    case becomesTemplate
    /// It takes the floating address, unless a running guest has that.
    case takesOver
}

enum DeviceEvent {
    case leases(Int)
    case takes(Int)
    case leaves, changesMAC
}

enum RouterEvent { case getsNewPrefix, losesWAN, forgetsLeases, dropsIPv6 }

/// What the operator does.
enum EditEvent {
    case claims(String)
    case releases(String)
    case namesDevice(String)
    case keepsNextAddress(String)
    case renamesEntry(String, to: String)
    case aliasesEntry(String, as: String)
    case removesEntry(String)
    case importsHosts([String], from: Int)
    case importsZone([String], from: Int, merges: Bool)
    case setsRecord(String, Int)
    case addsCNAME(String, to: String)
    case removesRecord(String)
    case renamesGuest(UInt32, to: String)
    case aliasesGuest(UInt32, as: String)
    case hidesGuest(UInt32)
    case unsetsGuest(UInt32)
    case changesDomain(String, approves: Bool)
    /// Gives the network of the second NICs the same domain.
    case addsSecondNetwork
    case removesOldLeases, followsAdvice
    /// Undoes the latest edit that is not undone.
    case undoes
}

enum RackEvent {
    case claim(String, Int?)
    case release(String)
    /// A container gets the address that was claimed for its name, or else this one.
    case create(UInt32, String, Int)
    case place(Rack.Use, Int)
    case resize(String)
}

enum PipamEvent {
    case stops, starts, restarts, reloads, isBackedUp
    /// The cluster is lost. A new one watches the guests for a while, and gets the last backup.
    case isRestored(afterSeconds: Int)
}

extension Story {
    /// One of two load balancers has the floating address, is switched off, and the other takes it.
    static let failover: [Event] =
        [UInt32(106), 107].flatMap { vmid in
            [
                .guest(vmid, .isCreated(.agentVM, nics: 1, configured: Int(vmid) - 70)),
                .guest(vmid, .boots(0)),
            ]
        } + [
            .guest(106, .takesOver), .guest(106, .stops(releases: false)), .guest(107, .takesOver),
        ]

    static func clone(_ vmid: UInt32, from source: UInt32) -> [Event] {
        [.guest(vmid, .isCloned(from: source)), .guest(vmid, .boots(0))]
    }

    /// Leaves out events and habits as long as the story still fails.
    func shortened(while fails: (Story) async -> Bool) async -> Story {
        var best = self
        var length = max(1, events.count / 2)
        while length > 0 {
            let count = best.events.count
            for end in stride(from: count, through: length, by: -length) {
                var shorter = best
                shorter.events.removeSubrange(end - length..<end)
                if await fails(shorter) { best = shorter }
            }
            if length > 1 || best.events.count == count { length /= 2 }
        }
        for habit in habits {
            let plainer = Story(habits: best.habits.filter { $0 != habit }, events: best.events)
            if await fails(plainer) { best = plainer }
        }
        return best
    }

    /// The story as Swift, for a fixed test.
    var source: String {
        "\(self)".replacing(#/GuestObservationTests(\.[A-Z]\w*)+/#, with: "")
            .replacing(#/Optional\((\d+)\)/#) { $0.1 }.replacing("habits: [], ", with: "")
    }
}
