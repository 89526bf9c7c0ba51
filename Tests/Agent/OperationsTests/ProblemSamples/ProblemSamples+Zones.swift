import ClusterState
import Control
import Inventory
import Planning
import Problems
import Proxmox
import Records
import ResolverSetup
import Testing

@testable import AddressAllocation
@testable import AgentStatus
@testable import Nameserver
@testable import Monitor
@testable import Operations
@testable import ZonePublishing

extension ProblemSamples {
    private static let brake = Brake.Reason.tooMany(asked: 8, entries: 11, allowed: 5)

    static func providers() throws -> [Problem] {
        let zone = Problem.Subject.provider("powerdns", zone: "example.org.")
        return [
            .publishingPaused, .providerSilent("powerdns", seconds: 10),
            Problem(
                .providerZoneBlocked, zone,
                error: ProviderError(
                    "PowerDNS has no zone example.org.",
                    remedy: "create it there, or allow zones to be created")),
            Problem(.providerZoneWarning, zone, error: ProviderError("it is created")),
            .providerZoneUnapproved(zone),
            .providerBrake(
                zone, count: "8 record sets", reason: "held back by the brake: \(brake)",
                brake: brake),
            .providerConflict(
                "powerdns", first: "same.example.com. A",
                items: ["powerdns same.example.com. A", "powerdns www.example.com. A"], reason: "",
                adoptableZone: "example.com."),
            .providerConflict(
                "powerdns", first: "theirs.example.com. A",
                items: ["powerdns theirs.example.com. A"],
                reason: "a record made by hand is in the way; delete it there, or rename the guest",
                adoptableZone: nil),
            .providerDrift("powerdns", entries: ["web2.example.com. A"]),
            .providerZoneLeft("example.org.", at: "powerdns"),
            .providerDomainUnlisted(try name("lab.example.net"), at: "powerdns", isLoss: true),
            .providerDomainUnlisted(try name("iot.example.net"), at: "rfc2136", isLoss: false),
            .providerAbandoned("powerdns", zones: ["example.com.", "example.net."]),
            .providerNotBack("netbox"),
            .providerLacksPermission("netbox", ["dcim.view_device"]),
            .providerNameShared("powerdns", entries: ["mail.example.com. AAAA"]),
            .providersDiffer(on: "pve3", leader: "pve1", keys: ["dns.webhook.own.url"]),
            Problem(
                unknown: ReportedProblem(
                    about: "providers", message: "powerdns is full", remedy: "remove a zone"),
                of: "pve1"),
        ] + claimedAddresses
    }

    private static var claimedAddresses: [Problem] {
        let away = ProviderError(
            .transient, reason: "NetBox does not answer", remedy: "check that it runs")
        let depended = ProviderError(
            "NetBox refuses: DELETE ipam/ip-addresses/7/: 409 Unable to delete object. 1 dependent "
                + "objects were found: gateway (1)", remedy: "delete there what depends on it")
        let failed = ProviderError("phpIPAM refuses: POST addresses/: 500 Failed to create address")
        return [
            .claimedAddressesFailing(.remove, at: "netbox", away),
            .claimedAddressesRefused(
                .remove, at: "netbox", [RefusedRow(address: "10.0.5.50", error: depended)]),
            .claimedAddressesRefused(
                .restore, at: "phpipam",
                (50...56).map { RefusedRow(address: "10.0.6.\($0)", error: failed) }),
        ].compactMap(\.self)
    }

    static func zones() throws -> [Problem] {
        let apex = try name("example.com")
        return [
            .zoneBrake("example.com.", sets: 3, reason: "\(brake)", cause: nil),
            .zoneNotSigned(apex, reason: "this host does not know secret 1 of the cluster"),
            .keysOnTooFewHosts(apex, holders: 1, members: 3), .keysNotReadable(apex),
            .keyWaitsForParent(apex, tag: 4_711),
            .dsMismatch(
                try name("lab.example.com"), in: apex, records: ["4711 13 2 0123456789ABCDEF"],
                isOfFormerKey: false, isSigned: true),
            .secondaryHasSignedCopy(apex, at: "192.0.2.53:53"),
            .secondaryHasOtherCopy(apex, at: "192.0.2.53:53"),
            .secondaryHasCatalog(try name("catalog.invalid"), at: "192.0.2.53:53"),
            .signaturesEnding(apex, atSeconds: now, nowSeconds: now),
            .zoneOutdated(apex, round: 3, remedies: nil),
            .zoneWithheld(apex, serial: 7), .zoneDisputed(apex, serial: 7),
            .zoneDiffers(apex, on: ["pve3"]),
            .resolverFailing(
                "10.77.0.53", zones: ["example.com"],
                cause: "it does not forward example.com to pipam",
                remedies: [.configureResolver(.dnsmasq)]),
            .resolverFailing(
                "10.77.0.53", zones: ["example.com"], cause: "nothing listens on that port",
                remedies: ["start it, or use another resolver"]),
        ]
    }

    static func updates() throws -> [Problem] {
        let sender = try address("10.77.0.2")
        let signatures = try [SignatureFailure.Cause.secret, .unknownKey].map { cause in
            SignatureFailure(
                cause: cause, key: try name("script"), isConfigured: false, sender: sender,
                algorithm: .root, aheadSeconds: 0)
        }
        let refusal = RefusalNote(
            "the message is malformed", remedy: "correct the client",
            key: UpdateKey(name: "script"), from: sender, in: nil)
        let notes = signatures.map { RefusalNote($0, host: "pve2") } + [refusal]
        let key = RecordSetKey(owner: try name("pad.example.com"), type: .a)
        let covered = try [false, true].map {
            Problem.updateCovered(
                key, in: try name("example.com"), updateKey: "lease",
                data: ("192.0.2.2", "192.0.2.1"), ownTypes: [.a, .aaaa], isImportedLease: $0)
        }
        let taken = Problem.updateCovered(
            key, in: try name("example.com"), updateKey: "branch", written: "192.0.2.2", by: 101)
        return notes.compactMap { RefusalNote.problem([$0]) } + covered + [taken]
    }

    static func networks() throws -> [Problem] {
        let network = CIDR("10.77.0.0/24")
        let domains = try (name("media.example.com"), name("example.com"))
        return [
            .networkNotApplied(on: ["pve3"]), .tooManySubnets, .tooManyHostAddresses(on: "pve1"),
            .networkSplit(
                count: 1, labels: "both (VM 255)", networks: "10.0.8.0/24 and fd00:8::/64",
                domains: domains,
                remedies: [.moveNames(to: domains.0, by: "pipamctl network set six")]),
            .addressUsedByDevice(
                .host("pve2"), address: "10.77.0.99",
                holder: "host pve2 with MAC address 02:00:00:00:00:02", device: "02:00:00:00:01:01",
                scannable: network),
            .tooManyDevices(in: "10.77.0.0/24", isFlooded: true, proxies: [], scannable: network),
        ]
    }

    static func records() throws -> [Problem] {
        let zone = try name("example.com")
        let printer = try name("printer.example.com")
        let old = ScopedAddress(try address("10.0.5.30"))
        let new = try address("10.0.5.44")
        let sshfp = RecordType(rawValue: 44)
        return [
            .deviceMoved(
                printer, mac: try mac(), from: old, to: new, successor: nil, obstacle: nil),
            .networkMoved(printer, others: 2, at: old, to: "10.0.6.0/24"),
            .entrySplit(printer, at: old, leadsTo: new),
            .pointerSplit(try name("44.5.0.10.in-addr.arpa"), at: new, to: printer),
            .recordOutsideZones(try name("hub.iot.example"), types: "A", entry: (old, "hub")),
            .recordTargetMissing(
                RecordSetKey(owner: try name("*.print.example.com"), type: .cname),
                data: "\(printer)", target: printer, in: zone),
            .recordTargetMissing(
                RecordSetKey(owner: zone, type: .mx), data: "10 \(printer)", target: printer,
                in: zone),
            .recordMalformed(
                RecordSetKey(owner: printer, type: sshfp), data: "4 2 0a1b",
                fault: try #require(sshfp.fault(in: [4, 2, 0x0A, 0x1B])), in: zone),
            .aliasesLost(
                ["films.example.com"],
                of: (104, "the destroyed guest 104"), to: (105, "proxy (CT 105)"),
                name: try name("proxy.example.com"), in: zone),
        ]
    }
}
