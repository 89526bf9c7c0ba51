import ClusterMessages
import Inventory
import Records
import SwiftProtobuf
import Zones

extension Command {
    /// Encodes the command as a `Command` message of cluster.proto.
    package func encoded() -> [UInt8] { Wire.encode(message) }

    /// The bytes that the command adds to `EncodedCommands`, computed without encoding.
    package var encodedOctets: Int {
        MessageSize.octets(of: MessageProposal.with { $0.commands = [message] })
    }

    /// Reads a command.
    package init(decoding bytes: [UInt8]) throws(ClusterStateError) {
        try self.init(Wire.decode(bytes, "a command"))
    }

    init(_ message: MessageCommand) throws(ClusterStateError) {
        guard let body = message.body else { throw .unknownCommand }
        self.init(
            try Body(body), atSeconds: message.timeSeconds,
            term: message.hasTerm ? message.term : nil, covering: message.coveredNodes,
            author: message.hasAuthor ? CommandAuthor(message.author) : nil)
    }

    var message: MessageCommand {
        var message = MessageCommand()
        message.timeSeconds = timeSeconds
        message.body = body.message
        if let term { message.term = term }
        message.coveredNodes = coveredNodes
        if let author { message.author = author.message }
        return message
    }
}

extension Command.Body {
    init(
        _ message: MessageCommand.OneOf_Body
    ) throws(ClusterStateError) {
        switch message {
        case .found(let found):
            self = .found(
                ClusterID(found), founder: found.hasFounder ? try Member(found.founder) : nil)
        case .configure(let message):
            self = .configure(
                try ClusterSettings(message.settings),
                ConfigureConditions(
                    base: message.hasBase ? message.base : nil, isApproved: message.isApproved))
        case .advance: self = .advance
        case .reportHosts(let report): self = .reportHosts(try report.hosts.map(Host.init))
        case .reportGuests(let report):
            var reports: [GuestReport] = []
            for message in report.reports {
                reports.append(try GuestReport(message))
            }
            self = .reportGuests(reports)
        case .reportGone(let report):
            self = .reportGone(try report.guests.map(GuestID.init))
        case .recordWrites(let message): self = .recordWrites(try WriteReport(message))
        case .owe(let message):
            self = .markPending(
                provider: message.provider, keys: try FieldReading.keys(message.keys, "owe.keys"))
        case .approve(let message):
            self = .approve(provider: message.provider, zone: message.zone)
        case .releaseBrake(let message): self = .releaseBrake(try ReleaseScope(message))
        case .pausePublishing(let message): self = .pausePublishing(message.isPaused)
        case .reportSdn(let message): self = .reportSDN(try SDNPublishing(message))
        case .changeSdn(let message): self = .changeSDN(try SDNChange(message))
        case .reportMember(let message): self = .reportMember(MemberReport(message))
        case .requestJoin(let message): self = .requestJoin(try JoinRequest(message))
        case .allowReplacement(let message): self = .allowReplacement(name: message.name)
        case .settleSettings(let message):
            self = .settleSettings(version: message.version, isApproved: message.isApproved)
        case .raiseLevel(let message): self = .raiseLevel(message.level)
        case .claimAddress(let message): self = .claim(try ClaimRequest(message))
        case .settleClaim(let message): self = .settleClaim(try ClaimAction(message))
        case .editRecords(let message): self = .editRecords(try RecordEdit(message))
        case .stageRecords(let message):
            self = .stageRecords(
                message.stage, try RecordSet.sets(message.sets, "stage_records.sets"))
        case .importZone(let message): self = .importZone(try ZoneImport(message))
        case .removeZone(let message): self = .removeZone(try ZoneRemoval(message))
        case .reverseZone(let message): self = .reverseZone(try ZoneUndo(message))
        case .signZone(let message): self = .signZone(try SigningRequest(message))
        case .publishZone(let message): self = .publishZone(try ZonePublication(message))
        case .unsignZone(let message):
            self = .unsignZone(
                try FieldReading.name(message.apex, "unsign_zone.apex"), base: message.base)
        case .settleTransfers(let message):
            self = .settleTransfers(
                try TransferVerdicts(message.verdicts, message.lineages),
                isApproval: message.isApproval)
        case .keepSecret(let message): self = .keepSecret(SecretOffer(message))
        case .shareSecret(let message): self = .shareSecret(SecretOffer(message))
        case .oweGuests, .recordGuests, .hideGuest, .restoreState, .reportLinks, .keepMarks,
            .reportDevices, .reportResolver,
            .forgetProvider, .provisionRecord, .reserveAddress, .freeAddress, .allocateAddress,
            .stageBackup, .restoreBackup, .turnClockBack, .changeNetwork, .edit, .keyed, .adopt,
            .addSite, .changeSite:
            self = try Self(later: message)
        }
    }

    /// Decodes the commands that the main initializer delegates.
    private init(
        later message: MessageCommand.OneOf_Body
    ) throws(ClusterStateError) {
        switch message {
        case .oweGuests(let message):
            self = .markGuestsPending(
                server: message.server, try message.guests.map(GuestID.init))
        case .recordGuests(let message):
            self = .recordGuests(
                try IPAMWriteReport(message))
        case .reportLinks(let message): self = .reportLinks(try HostLinks(message))
        case .reportDevices(let message): self = .reportDevices(try DeviceReport(message))
        case .reportResolver(let message): self = .reportResolver(try WatchedResolver(message))
        case .hideGuest(let message):
            self = .hideGuest(try GuestHiding(message))
        case .restoreState(let message): self = .restoreState(try Restoration(message))
        case .keepMarks(let message):
            self = .keepMarks(provider: message.provider, try message.marks.map(StoredMark.init))
        case .forgetProvider(let message): self = .forgetProvider(message.provider)
        case .provisionRecord(let message): self = .provisionRecord(try RecordProvision(message))
        case .reserveAddress(let message):
            self = .reserveAddress(
                try Reservation(message.reservation), acceptsOffer: message.takesOffer)
        case .freeAddress(let message): self = .freeAddress(try ReservationRemoval(message))
        case .allocateAddress(let message): self = .allocate(try AllocationStep(message))
        case .stageBackup(let message): self = .stageBackup(BackupPart(message))
        case .restoreBackup(let message):
            self = .restoreBackup(message.number, parts: message.parts)
        case .adopt(let message): self = .adopt(Adoption(message))
        case .addSite(let message): self = .addSite(try SiteAddition(message))
        case .changeSite(let message): self = .changeSite(try SiteChange(message))
        case .turnClockBack: self = .turnClockBack
        case .changeNetwork(let message): self = .changeNetwork(try NetworkChange(message))
        case .edit(let message):
            self = .edit(try Edit(message))
        case .keyed(let message): self = .keyed(try UpdateKeyChange(message))
        default: throw .unknownCommand
        }
    }

    var message: MessageCommand.OneOf_Body {
        switch self {
        case .found(let id, let founder):
            var message = id.message
            if let founder { message.founder = founder.message }
            return .found(message)
        case .configure(let settings, let terms):
            var message = MessageConfigure()
            message.settings = settings.message
            if let base = terms.base { message.base = base }
            message.isApproved = terms.isApproved
            return .configure(message)
        case .advance: return .advance(MessageAdvance())
        case .reportHosts(let hosts):
            return .reportHosts(.with { $0.hosts = hosts.map(\.message) })
        case .reportGuests(let reports):
            return .reportGuests(.with { $0.reports = reports.map(\.message) })
        case .reportGone(let ids): return .reportGone(.with { $0.guests = ids.map(\.message) })
        case .recordWrites(let report): return .recordWrites(report.message)
        case .markPending(let provider, let keys):
            return .owe(
                .with {
                    $0.provider = provider
                    $0.keys = keys.map(\.message)
                })
        case .approve(let provider, let zone):
            return .approve(
                .with {
                    $0.provider = provider
                    $0.zone = zone
                })
        case .releaseBrake(let scope): return .releaseBrake(scope.message)
        case .reportSDN(let publishing): return .reportSdn(publishing.message)
        case .changeSDN(let change): return .changeSdn(change.message)
        case .pausePublishing(let isPaused):
            return .pausePublishing(.with { $0.isPaused = isPaused })
        case .reportMember(let report): return .reportMember(report.message)
        case .requestJoin(let request): return .requestJoin(request.message)
        case .allowReplacement(let name): return .allowReplacement(.with { $0.name = name })
        case .settleSettings(let version, let isApproved):
            return .settleSettings(
                .with {
                    $0.version = version
                    $0.isApproved = isApproved
                })
        case .raiseLevel(let level): return .raiseLevel(.with { $0.level = level })
        case .claim(let request): return .claimAddress(request.message)
        case .settleClaim(let settlement): return .settleClaim(settlement.message)
        case .editRecords, .stageRecords, .importZone, .removeZone, .reverseZone, .signZone,
            .publishZone, .unsignZone, .settleTransfers, .keepSecret, .shareSecret:
            return zoneMessage
        case .markGuestsPending, .recordGuests, .reportLinks, .hideGuest, .restoreState, .keepMarks,
            .reportDevices, .reportResolver, .forgetProvider, .allocate, .stageBackup,
            .restoreBackup, .adopt, .addSite, .changeSite,
            .turnClockBack, .changeNetwork, .edit, .keyed, .provisionRecord, .reserveAddress,
            .freeAddress:
            return remainingMessage
        }
    }

    /// The messages of the commands for records, zones and their signing.
    private var zoneMessage: MessageCommand.OneOf_Body {
        switch self {
        case .editRecords(let edit): return .editRecords(edit.message)
        case .stageRecords(let number, let sets):
            return .stageRecords(
                .with {
                    $0.stage = number
                    $0.sets = sets.map(\.message)
                })
        case .importZone(let zoneImport): return .importZone(zoneImport.message)
        case .removeZone(let removal): return .removeZone(removal.message)
        case .reverseZone(let reversal): return .reverseZone(reversal.message)
        case .signZone(let order): return .signZone(order.message)
        case .publishZone(let publication): return .publishZone(publication.message)
        case .unsignZone(let apex, let base):
            return .unsignZone(
                .with {
                    $0.apex = apex.description
                    $0.base = base
                })
        case .settleTransfers(let verdicts, let isApproval):
            return .settleTransfers(
                .with {
                    $0.verdicts = verdicts.messages
                    $0.lineages = verdicts.lineageMessages
                    $0.isApproval = isApproval
                })
        case .keepSecret(let offer):
            return .keepSecret(
                .with {
                    $0.id = offer.id
                    $0.copies = offer.copies.map(\.message)
                })
        case .shareSecret(let offer):
            return .shareSecret(
                .with {
                    $0.id = offer.id
                    $0.copies = offer.copies.map(\.message)
                })
        default: preconditionFailure("\(self) is no command for zones")
        }
    }

    /// Encodes the commands that `message` delegates here.
    private var remainingMessage: MessageCommand.OneOf_Body {
        switch self {
        case .markGuestsPending(let server, let ids):
            return .oweGuests(
                .with {
                    $0.server = server
                    $0.guests = ids.map(\.message)
                })
        case .recordGuests(let report): return .recordGuests(report.message)
        case .reportLinks(let links): return .reportLinks(links.message)
        case .reportDevices(let report): return .reportDevices(report.message)
        case .reportResolver(let passed): return .reportResolver(passed.message)
        case .hideGuest(let hiding): return .hideGuest(hiding.message)
        case .restoreState(let restoration): return .restoreState(restoration.message)
        case .keepMarks(let provider, let marks):
            return .keepMarks(
                .with {
                    $0.provider = provider
                    $0.marks = marks.map(\.message)
                })
        case .forgetProvider(let name): return .forgetProvider(.with { $0.provider = name })
        case .provisionRecord(let provision): return .provisionRecord(provision.message)
        case .reserveAddress(let reservation, let acceptsOffer):
            return .reserveAddress(
                .with {
                    $0.reservation = reservation.message
                    $0.takesOffer = acceptsOffer
                })
        case .freeAddress(let end): return .freeAddress(end.message)
        case .allocate(let step): return .allocateAddress(step.message)
        case .stageBackup(let part): return .stageBackup(part.message)
        case .restoreBackup(let number, let parts):
            return .restoreBackup(
                .with {
                    $0.number = number
                    $0.parts = parts
                })
        case .adopt(let step): return .adopt(step.message)
        case .addSite(let addition): return .addSite(addition.message)
        case .changeSite(let change): return .changeSite(change.message)
        case .turnClockBack: return .turnClockBack(MessageTurnClockBack())
        case .changeNetwork(let change): return .changeNetwork(change.message)
        case .edit(let edit): return .edit(edit.message)
        case .keyed(let change): return .keyed(change.message)
        default: preconditionFailure("\(self) is encoded by `message`")
        }
    }
}

extension Adoption {
    fileprivate init(_ message: MessageAdopt) {
        self = message.parts == 0 ? .request : .finish(message.number, parts: message.parts)
    }

    fileprivate var message: MessageAdopt {
        guard case .finish(let number, let parts) = self else { return MessageAdopt() }
        return .with {
            $0.number = number
            $0.parts = parts
        }
    }
}
