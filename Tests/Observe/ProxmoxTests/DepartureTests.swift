import HTTPClient
import Inventory
import Problems
import Testing

@testable import Proxmox

/// Missing guests: when they are gone, and when they are only not seen.
@Suite struct DepartureTests {
    private static let list = VM.list(VM.item())
    private static let known = [VM.id: VM.place]

    private static func missing() -> ProxmoxError {
        .missing(call: VM.config, message: "does not exist")
    }

    @Test func aGuestIsGoneWhenItsNodeSaysSo() throws {
        var cluster = try VM.cluster()
        _ = try cluster.collect(.full, list: Self.list)
        cluster.fail(VM.config, Self.missing())
        let collection = try cluster.collect(.full, list: "[]", known: Self.known)
        #expect(collection.gone == [VM.id])
        #expect(collection.problems == [])
        #expect(try cluster.collect(.full, list: "[]").gone == [])
    }

    @Test func aHostOnItsOwnCanProveIt() throws {
        var cluster = try VM.cluster()
        cluster.fail(VM.config, Self.missing())
        try cluster.answer("/cluster/status", fixture: "cluster_status_standalone")
        let collection = try cluster.collect(.full, list: "[]", known: Self.known)
        #expect(collection.gone == [VM.id])
    }

    @Test func aQuickPollProvesNothing() throws {
        var cluster = try VM.cluster()
        cluster.fail(VM.config, Self.missing())
        #expect(try cluster.collect(.changes, list: "[]", known: Self.known).gone == [])
    }

    /// This leads to one full collection, which shows whether the guest is gone.
    @Test func aQuickPollReportsThatAGuestVanished() throws {
        var cluster = try VM.cluster()
        _ = try cluster.collect(.full, list: Self.list)
        #expect(try !cluster.collect(.changes, list: Self.list, known: Self.known).missesGuests)
        #expect(try cluster.collect(.changes, list: "[]", known: Self.known).missesGuests)
        #expect(try !cluster.collect(.changes, list: "[]", known: Self.known).missesGuests)
    }

    @Test func nobodyIsGoneWithoutQuorum() throws {
        var cluster = try VM.cluster()
        cluster.fail(VM.config, Self.missing())
        try cluster.status(["pve1": true], quorate: false)
        let collection = try cluster.collect(.full, list: "[]", known: Self.known)
        #expect(collection.gone == [])
        #expect(collection.problems.contains { $0.message.contains("no quorum") })
        #expect(!cluster.asked.contains(VM.config))
    }

    @Test(arguments: [["pve1": false, "pve2": true], ["pve2": true, "pve3": true]])
    func nobodyIsGoneFromANodeThatIsNotThere(nodes: [String: Bool]) throws {
        var cluster = try VM.cluster()
        cluster.fail(VM.config, Self.missing())
        try cluster.status(nodes)
        let collection = try cluster.collect(.full, list: "[]", known: Self.known)
        #expect(collection.gone == [])
        #expect(collection.problems.contains { $0.subject == .guest(100) })
    }

    @Test func nobodyIsGoneAfterAPrivilegeWasLost() throws {
        var cluster = try VM.cluster()
        _ = try cluster.collect(.full, list: Self.list)
        cluster.fail(VM.config, Self.missing())
        try cluster.answer("/access/permissions", #"{"/": {"Sys.Audit": 1}}"#)
        let collection = try cluster.collect(.full, list: "[]", known: Self.known)
        #expect(collection.gone == [])
        #expect(collection.problems.contains { $0.message.contains("has lost") })
    }

    /// Proxmox deletes a guest's ACL and its place in the pool together with the guest.
    @Test func aGuestIsGoneWithThePrivilegesOnIt() throws {
        var cluster = try VM.cluster()
        try cluster.answer(
            "/access/permissions",
            """
            {"/": {"Sys.Audit": 1}, "/vms/100": {"VM.Audit": 1}, "/pool/a": {"VM.Audit": 1}}
            """)
        _ = try cluster.collect(.full, list: Self.list)
        try cluster.answer("/access/permissions", #"{"/": {"Sys.Audit": 1}}"#)
        let refusal = "Permission check failed (/vms/100, VM.Audit)"
        cluster.fail(VM.config, .forbidden(call: VM.config, message: refusal))
        try cluster.answer("/cluster/nextid?vmid=100", #""100""#)
        let collection = try cluster.collect(.full, list: "[]", known: Self.known)
        #expect(collection.gone == [VM.id])
        #expect(collection.problems == [])
    }

    @Test func aGuestThatIsOnlyHiddenFromTheTokenStays() throws {
        var cluster = try VM.cluster()
        let forbidden = ProxmoxError.forbidden(call: VM.config, message: "no")
        cluster.fail(VM.config, forbidden)
        let path = "/cluster/nextid?vmid=100"
        let message = "Parameter verification failed.; vmid: VM 100 already exists"
        cluster.fail(path, .refused(call: path, status: 400, message: message))
        let collection = try cluster.collect(.full, list: "[]", known: Self.known)
        #expect(collection.gone == [])
        #expect(
            collection.problems.map(\.message)
                == [
                    "Proxmox does not list it, but the cluster has a guest with its VMID: "
                        + "it is kept"
                ])
    }

    /// A storage or zone that was removed takes its ACL along, and hides no guest.
    @Test func aPrivilegeThatShowsNoGuestsMayBeLost() throws {
        var cluster = try VM.cluster()
        let before = #"{"/": {"VM.Audit": 1}, "/storage/nfs": {"Datastore.Audit": 1}}"#
        try cluster.answer("/access/permissions", before)
        _ = try cluster.collect(.full, list: Self.list)
        try cluster.answer("/access/permissions", #"{"/": {"VM.Audit": 1}}"#)
        cluster.fail(VM.config, Self.missing())
        let collection = try cluster.collect(.full, list: "[]", known: Self.known)
        #expect(collection.gone == [VM.id])
        #expect(collection.problems == [])
    }

    @Test(arguments: ["/access/permissions", "/cluster/status", VM.config])
    func nobodyIsGoneWhenAProofCannotBeHad(path: String) throws {
        let refused = ProxmoxError.refused(call: path, status: 500, message: "no")
        let forbidden = ProxmoxError.forbidden(call: path, message: "no")
        let late = ProxmoxError.timedOut(call: path, after: .seconds(1))
        for error in [refused, forbidden, late, .nodeUnreachable(node: "pve1", message: "595")] {
            var cluster = try VM.cluster()
            cluster.fail(VM.config, Self.missing())
            cluster.fail(path, error)
            let collection = try cluster.collect(.full, list: "[]", known: Self.known)
            #expect(collection.gone == [])
            #expect(!collection.problems.isEmpty)
        }
    }

    @Test func nobodyIsGoneFromAListThatIsIncomplete() throws {
        var cluster = try VM.cluster()
        cluster.fail(VM.config, Self.missing())
        let list = #"[{"type": "qemu", "vmid": "?"}]"#
        let collection = try cluster.collect(.full, list: list, known: Self.known)
        #expect(collection.gone == [])
        #expect(collection.problems.count == 1)
    }

    @Test func aGuestThatMovedIsNotGone() throws {
        var cluster = try VM.cluster()
        _ = try cluster.collect(.full, list: Self.list)
        let target = "/nodes/pve2/qemu/100"
        try cluster.answer(target + "/config?current=1", VM.configuration())
        try cluster.answer(target + "/agent/network-get-interfaces", VM.seen)
        cluster.fail(VM.config, Self.missing())
        let moved = VM.list(VM.item(node: "pve2"))
        let collection = try cluster.collect(.full, list: moved, known: Self.known)
        #expect(collection.gone == [])
        #expect(collection.reports.map(\.guest.node) == ["pve2"])
        #expect(collection.reports.first?.addresses == .observed)
        #expect(!cluster.asked.contains(VM.config))
    }

    @Test func aGuestThatEndsUnderOurEyesIsNoProblem() throws {
        var cluster = try VM.cluster()
        cluster.fail(VM.config, Self.missing())
        let collection = try cluster.collect(.full, list: Self.list, known: Self.known)
        #expect(collection.gone == [])
        #expect(collection.reports == [])
        #expect(collection.problems == [])
    }

    @Test func proofsAreBounded() throws {
        var cluster = try SimulatedCluster()
        var known: [GuestID: GuestPlace] = [:]
        for vmid in UInt32(100)..<300 {
            let id = GuestID(vmid: VMID(vmid, at: .lone), incarnation: "")
            known[id] = GuestPlace(vmid: vmid, kind: .qemu, node: "pve1")
            cluster.fail("/nodes/pve1/qemu/\(vmid)/config?current=1", Self.missing())
        }
        let gone = try cluster.collect(.full, list: "[]", known: known).gone
        #expect(gone.count == MissingGuests.maximumProofs)
        for id in gone { known[id] = nil }
        #expect(try cluster.collect(.full, list: "[]", known: known).gone.first?.vmid == 164)
    }

    @Test func guestsThatCannotBeProvenGoneKeepNobodyFromIt() throws {
        var cluster = try SimulatedCluster()
        var known: [GuestID: GuestPlace] = [:]
        for vmid in UInt32(100)..<200 {
            let id = GuestID(vmid: VMID(vmid, at: .lone), incarnation: "")
            known[id] = GuestPlace(vmid: vmid, kind: .qemu, node: "pve1")
            let path = "/nodes/pve1/qemu/\(vmid)/config?current=1"
            try cluster.answer(path, #"{"digest": "1"}"#)
            if vmid == 199 { cluster.fail(path, Self.missing()) }
        }
        #expect(try cluster.collect(.full, list: "[]", known: known).gone == [])
        #expect(try cluster.collect(.full, list: "[]", known: known).gone.map(\.vmid) == [199])
    }
}

/// Failures of nodes and hosts, and refused tokens.
@Suite struct FailureTests {
    private static let list = VM.list(VM.item())

    private static func pair() throws -> (SimulatedCluster, list: String) {
        var cluster = try VM.cluster()
        let paths = (101..<110).map { "/nodes/pve1/qemu/\($0)/config?current=1" }
        for path in paths { try cluster.answer(path, #"{"digest": "1"}"#) }
        let items = (100..<110).map { VM.item(vmid: $0) }
        return (cluster, "[\(items.joined(separator: ","))]")
    }

    @Test func aSilentNodesGuestsAreUnknownAndKeepTheirConfiguration() throws {
        var cluster = try VM.cluster()
        _ = try cluster.collect(.full, list: Self.list)
        let silent = ProxmoxError.nodeUnreachable(node: "pve1", message: "595 No route to host")
        cluster.fail(VM.config, silent)
        let list = VM.list(VM.item("unknown", uptime: 0))
        let collection = try cluster.collect(.changes, list: list)
        let report = try #require(collection.reports.first)
        #expect(report.guest.runState == .unknown)
        #expect(
            report.addresses == .unknown(reason: "node pve1 does not answer: 595 No route to host"))
        #expect(report.guest.interfaces.count == 1)
        #expect(collection.problems.map(\.subject) == [.host("pve1")])
    }

    @Test func aSilentNodeIsAskedOnceNotForEachGuest() throws {
        var (cluster, list) = try Self.pair()
        cluster = try SimulatedCluster { $0.maximumCalls = 1 }
        let silent = ProxmoxError.nodeUnreachable(node: "pve1", message: "595")
        for vmid in 100..<110 { cluster.fail("/nodes/pve1/qemu/\(vmid)/config?current=1", silent) }
        let collection = try cluster.collect(.changes, list: list)
        #expect(cluster.asked.count == 1)
        #expect(collection.problems.count == 1)
        cluster.now += .seconds(2)
        _ = try cluster.collect(.changes, list: list)
        #expect(cluster.asked == [])
        cluster.now += .seconds(5)
        _ = try cluster.collect(.changes, list: list)
        #expect(cluster.asked.count == 1)
    }

    @Test func aNodeThatAnswersAgainIsKnownAgain() throws {
        var cluster = try VM.cluster()
        _ = try cluster.collect(.full, list: Self.list)
        let silent = ProxmoxError.nodeUnreachable(node: "pve1", message: "595")
        cluster.fail("/nodes/pve1/network", silent)
        cluster.fail(VM.config, silent)
        cluster.now += .seconds(30)
        let gone = try cluster.collect(.full, list: Self.list)
        #expect(gone.reports.first?.guest.runState == .unknown)
        try cluster.answer("/nodes/pve1/network", "[]")
        try cluster.answer(VM.config, VM.configuration())
        cluster.now += .seconds(30)
        let back = try cluster.collect(.full, list: Self.list)
        #expect(back.reports.first?.guest.runState == .running)
        #expect(back.reports.first?.addresses == .observed)
        #expect(back.problems == [])
    }

    @Test func aSilentNodeIsNoProblemOnceItIsAnothersOrHasLeft() throws {
        var cluster = try VM.cluster()
        let silent = ProxmoxError.nodeUnreachable(node: "pve1", message: "595")
        cluster.fail("/nodes/pve1/network", silent)
        cluster.fail(VM.config, silent)
        let first = try cluster.collect(.full, list: Self.list)
        #expect(first.problems.map(\.subject) == [.host("pve1")])
        #expect(try cluster.collect(.full, in: .only(["pve2"]), list: "[]").problems == [])
        try cluster.status(["pve2": true, "pve3": true])
        #expect(try cluster.collect(.full, list: "[]").problems == [])
    }

    @Test func aRevokedTokenIsOneProblem() throws {
        var (cluster, list) = try Self.pair()
        let revoked = ProxmoxError.tokenRefused(token: "pipam@pve!test")
        for vmid in 100..<110 { cluster.fail("/nodes/pve1/qemu/\(vmid)/config?current=1", revoked) }
        cluster.fail("/cluster/status", revoked)
        let collection = try cluster.collect(.full, list: list)
        #expect(collection.problems.map(\.message) == ["\(revoked)"])
        #expect(collection.reports == [])
        // Nothing is asked after the first refusal.
        #expect(cluster.asked.count == 1)
    }

    /// Each node checks the token by itself: a worker that is reading its files just then refuses
    /// it.
    @Test func oneRefusalAmongManyIsThatGuestsProblem() throws {
        var (cluster, list) = try Self.pair()
        let path = "/nodes/pve1/qemu/105/config?current=1"
        cluster.fail(path, .refusedByNode(node: "pve1", token: "t"))
        let collection = try cluster.collect(.full, list: list)
        #expect(collection.reports.count == 9)
        #expect(collection.problems.map(\.subject) == [.guest(105)])
        try cluster.answer(path, #"{"digest": "1"}"#)
        cluster.now += .seconds(2)
        let next = try cluster.collect(.changes, list: list)
        #expect(next.reports.map(\.guest.id.vmid) == [105])
    }

    @Test func aNodeThatRefusesTheTokenIsThatNodesProblem() throws {
        var cluster = try VM.cluster()
        for vmid in 200..<230 {
            cluster.fail(
                "/nodes/pve2/qemu/\(vmid)/config?current=1",
                .refusedByNode(node: "pve2", token: "t"))
        }
        let items = [VM.item()] + (200..<230).map { VM.item(node: "pve2", vmid: $0) }
        let list = "[\(items.joined(separator: ","))]"
        let collection = try cluster.collect(.changes, list: list)
        #expect(collection.reports.map(\.guest.id) == [VM.id])
        #expect(collection.problems.contains { $0.subject == .host("pve2") })
        #expect(cluster.asked.filter { $0.contains("pve2") }.count < 10)
        #expect(!collection.problems.contains { $0.subject == .api })
    }

    @Test func aTokenThatAllNodesRefuseIsRefused() throws {
        var cluster = try SimulatedCluster()
        for (node, vmids) in [("pve1", 100..<105), ("pve2", 200..<205)] {
            for vmid in vmids {
                cluster.fail(
                    "/nodes/\(node)/qemu/\(vmid)/config?current=1",
                    .refusedByNode(node: node, token: "t"))
            }
        }
        let items =
            (100..<105).map { VM.item(vmid: $0) }
            + (200..<205).map { VM.item(node: "pve2", vmid: $0) }
        let collection = try cluster.collect(
            .changes, list: "[\(items.joined(separator: ","))]")
        let revoked = ProxmoxError.tokenRefused(token: "t")
        #expect(collection.problems.filter { $0.subject == .api }.map(\.message) == ["\(revoked)"])
        #expect(!collection.problems.contains { $0.subject == .host("pve1") })
    }

    @Test func anAPIThatGoesDownEndsTheCollectionWithWhatIsThere() throws {
        var (cluster, list) = try Self.pair()
        cluster = try {
            var slow = try SimulatedCluster { $0.maximumCalls = 1 }
            slow.answers.merge(cluster.answers) { _, new in new }
            return slow
        }()
        let down = ProxmoxError.unreachable(reason: "connection refused")
        for vmid in 105..<110 { cluster.fail("/nodes/pve1/qemu/\(vmid)/config?current=1", down) }
        let collection = try cluster.collect(.changes, list: list)
        #expect(collection.reports.map(\.guest.id.vmid) == [100, 101, 102, 103, 104])
        #expect(collection.problems.count == 1)
        #expect(cluster.asked.filter { $0.contains("/config") }.count == 6)
    }

    @Test func aForbiddenGuestIsAProblemOfItsOwn() throws {
        var (cluster, list) = try Self.pair()
        let path = "/nodes/pve1/qemu/105/config?current=1"
        cluster.fail(path, .forbidden(call: path, message: "Permission check failed"))
        let collection = try cluster.collect(.full, list: list)
        #expect(collection.reports.count == 9)
        #expect(collection.problems.map(\.subject) == [.guest(105)])
    }

    @Test func noAnswerOfAnAgentKeepsTheHostName() throws {
        var cluster = try VM.cluster()
        _ = try cluster.collect(.full, list: Self.list)
        cluster.fail(
            VM.interfaces, .timedOut(call: VM.interfaces, after: .seconds(15)))
        cluster.now += .seconds(400)
        let collection = try cluster.collect(.changes, list: Self.list)
        #expect(collection.reports.first?.guest.hostName == "web1.example.com")
        guard case .unknown = collection.reports.first?.addresses else {
            Issue.record("taken for observed")
            return
        }
        #expect(collection.reports.first?.guest.interfaces.first?.addresses == [])
        #expect(collection.problems == [])
    }
}
