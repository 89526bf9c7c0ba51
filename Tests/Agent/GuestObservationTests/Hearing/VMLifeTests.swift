import ClusterState
import Inventory
import Problems
import Records
import TestSupport
import Testing
import Zones

/// Whatever VMs do, and whenever pipam starts: 90 s later DNS is right, or status says that it may
/// not be. About a VM that is right, it says nothing.
@Suite struct VMLifeTests {
    @Test(arguments: UInt64(1)...40)
    func aVMThatSpeaksGetsItsAddress(seed: UInt64) throws {
        try live(seed: seed, mayMuddle: false)
    }

    @Test(arguments: UInt64(41)...60)
    func sharingAndForgingAreNeverSilent(seed: UInt64) throws {
        try live(seed: seed, mayMuddle: true)
    }

    @Test(arguments: UInt64(61)...90)
    func withoutAskingALeaseCountsAndDoubtIsSaid(seed: UInt64) throws {
        try live(seed: seed, mayMuddle: false, asks: false)
    }

    @Test(arguments: seeds(1...60))
    func addressesEndWithTheirLeasesAndPrefixes(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        var home = try ModelHome(seed: seed)
        for _ in 0..<4 {
            for _ in 0..<6 {
                try home.pass(random.pick([1, 5, 20, 60]))
                try home.stir()
            }
            try home.pass(ModelHome.leaseSeconds + 45)
            let story = Comment(rawValue: home.story.joined(separator: "\n"))
            for vmid in home.vms.keys {
                let answer = Set(home.hosts.answer(vmid) + home.hosts.answer(vmid, .aaaa))
                let wanted = home.addresses(of: vmid)
                try #require(answer == wanted, story)
            }
            let lost = home.vms.filter { home.hasLostAddresses($0.value) }.keys.sorted()
            let notices = home.hosts.notices.map { "\($0.code.name) \($0.message.prefix(3))" }
            try #require(notices == lost.map { "guest_address_silent \($0)" }, story)
        }
    }

    private func live(seed: UInt64, mayMuddle: Bool, asks: Bool = true) throws {
        var random = SeededRandom(seed: seed)
        var network = ModelNetwork(seed: seed, mayMuddle: mayMuddle)
        var hosts = try ListeningHosts(asks: asks)
        for _ in 0..<3 {
            for _ in 0..<8 {
                if random.oneIn(hosts.isListening ? 10 : 2) {
                    if hosts.isListening { hosts.stop() } else { try hosts.start() }
                }
                network.isHeard = hosts.isListening
                network.stir()
                try pass(random.pick([1, 2, 7, 20, 50]), &network, &hosts)
            }
            if !hosts.isListening { try hosts.start() }
            try pass(90, &network, &hosts)
            check(hosts, against: network, asks: asks)
        }
    }

    private func pass(_ seconds: Int, _ network: inout ModelNetwork, _ hosts: inout ListeningHosts)
        throws
    {
        for _ in 0..<seconds {
            for sign in network.tick() {
                switch sign {
                case .file(let vmid, let lines): try hosts.write(vmid, lines)
                case .runs(let vmid, let isRunning): try hosts.run(vmid, isRunning)
                case .migrates(let vmid): try hosts.migrate(vmid)
                case .frames(let vmid, let frames): try hosts.send(frames, from: vmid)
                case .agent(let vmid, let addresses): try hosts.agent(of: vmid, says: addresses)
                }
            }
            try hosts.tick(network.answer)
        }
    }

    private func check(_ hosts: ListeningHosts, against network: ModelNetwork, asks: Bool) {
        let notices = hosts.notices.map(\.message)
        let story = network.story.joined(separator: "\n")
        for (vmid, vm) in network.vms {
            guard let address = vm.address else { continue }
            // Until it is seen to move, a shared address cannot be told from a VM's second one.
            let answer = hosts.answer(vmid).filter {
                !vm.hasShared || $0 != "\(ModelNetwork.shared)"
            }
            // A lease ends the old address, also where another VM seems to have the new one.
            let needsAsking = !vm.wasHeardLeasing || answer.isEmpty
            let isTold = notices.contains {
                $0.hasPrefix("\(vmid) (g\(vmid))")
                    || $0.contains("without a name") && $0.contains("g\(vmid)")
            }
            let isExcused = (network.isMuddled || vm.tookUnheard || !asks && needsAsking) && isTold
            #expect(
                network.isMuddled || answer != ["\(address)"] || !isTold,
                "\(vmid) is right: \(notices)\n\(story)")
            #expect(
                answer == ["\(address)"] || isExcused,
                "\(vmid) has \(address), DNS \(hosts.answer(vmid)); \(notices)\n\(story)")
        }
    }
}
