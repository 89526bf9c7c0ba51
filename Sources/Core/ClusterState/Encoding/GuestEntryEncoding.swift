import ClusterMessages
import Inventory
import Records

extension GuestEntry {
    init(_ message: MessageGuestEntry) throws(ClusterStateError) {
        self.init(try Guest(message.guest))
        update(guest, try GuestOverrides(message.overrides))
        for held in message.names {
            nameStamps[try FieldReading.name(held.name, "held_name.name")] = Stamp(
                order: held.order, seconds: held.sinceSeconds)
        }
        for held in message.addresses {
            addressStamps[try ScopedAddress(held)] = Stamp(
                order: held.order, seconds: held.sinceSeconds)
        }
        goneAtSeconds = message.hasGoneAtSeconds ? message.goneAtSeconds : nil
        awaitedUntilSeconds = message.hasAwaitedUntilSeconds ? message.awaitedUntilSeconds : nil
        derivedAtSeconds = message.derivedAtSeconds
        isHostNameTaken = message.isHostNameTaken
        yieldedNames = Set(try FieldReading.names(message.yieldedNames, "guest.yielded_names"))
        borrowedNames = Set(try FieldReading.names(message.borrowedNames, "guest.borrowed_names"))
        movedTo = message.hasMovedTo ? try GuestID(message.movedTo) : nil
        arrival = Arrival(
            newUntilSeconds: message.hasNewUntilSeconds ? message.newUntilSeconds : nil,
            isUnderWay: message.isArriving,
            source: message.hasArrivesFrom ? try GuestID(message.arrivesFrom) : nil)
        isNamedByUpgrade = message.isNamedByUpgrade
        reassignedLabels = Set(message.cededLabels)
        if message.hasPast { history = try GuestHistory(message.past) }
        if message.hasHiding {
            hiding = Hiding(
                comment: message.hiding.comment, sinceSeconds: message.hiding.sinceSeconds)
        }
    }

    var message: MessageGuestEntry {
        var message = MessageGuestEntry()
        message.guest = reported.message
        if !guest.overrides.isEmpty { message.overrides = guest.overrides.message }
        message.names = nameStamps.sorted { $0.key < $1.key }.map { $1.message(of: $0) }
        message.addresses = addressStamps.sorted { $0.key < $1.key }.map { $1.message(of: $0) }
        if let goneAtSeconds { message.goneAtSeconds = goneAtSeconds }
        if let awaitedUntilSeconds { message.awaitedUntilSeconds = awaitedUntilSeconds }
        message.derivedAtSeconds = derivedAtSeconds
        message.isHostNameTaken = isHostNameTaken
        message.yieldedNames = yieldedNames.sorted().map(\.description)
        message.borrowedNames = borrowedNames.sorted().map(\.description)
        if let movedTo { message.movedTo = movedTo.message }
        if let seconds = arrival.newUntilSeconds { message.newUntilSeconds = seconds }
        message.isArriving = arrival.isUnderWay
        if let source = arrival.source { message.arrivesFrom = source.message }
        message.isNamedByUpgrade = isNamedByUpgrade
        message.cededLabels = reassignedLabels.sorted()
        if history != GuestHistory() { message.past = history.message }
        if let hiding {
            message.hiding.comment = hiding.comment
            message.hiding.sinceSeconds = hiding.sinceSeconds
        }
        return message
    }

    /// The hash of the encoded entry.
    var digest: Digest128 { Digest128(hashing: Wire.encode(message)) }
}

extension GuestEntry.Stamp {
    /// Encodes the stamp together with the name that it is for.
    ///
    /// - Parameter until: when it is forgotten; 0 for what the guest has now.
    fileprivate func message(
        of name: DomainName, until: UInt64 = 0
    ) -> MessageGuestEntry.HeldName {
        var message = MessageGuestEntry.HeldName()
        message.name = name.description
        message.order = order
        message.sinceSeconds = seconds
        message.untilSeconds = until
        return message
    }

    fileprivate func message(
        of address: ScopedAddress, until: UInt64 = 0
    ) -> MessageGuestEntry.HeldAddress {
        var message = MessageGuestEntry.HeldAddress()
        message.routingDomain = address.routingDomain.fieldText
        message.address = address.address.description
        message.order = order
        message.sinceSeconds = seconds
        message.untilSeconds = until
        return message
    }
}

extension ScopedAddress {
    fileprivate init(_ message: MessageGuestEntry.HeldAddress) throws(ClusterStateError) {
        self.init(
            try FieldReading.address(message.address, "held_address.address"),
            in: try FieldReading.routingDomain(message.routingDomain, "held_address.routing_domain")
        )
    }
}

extension GuestHistory {
    fileprivate init(_ message: MessageGuestEntry.Past) throws(ClusterStateError) {
        restartDeadlineSeconds = message.hasReturnsBySeconds ? message.returnsBySeconds : nil
        if message.hasName {
            formerName = FormerName(
                text: message.name.text, untilSeconds: message.name.untilSeconds)
        }
        for held in message.names {
            lostNames[try FieldReading.name(held.name, "held_name.name")] = RetainedStamp(
                stamp: .init(order: held.order, seconds: held.sinceSeconds),
                untilSeconds: held.untilSeconds)
        }
        for held in message.addresses {
            lostAddresses[try ScopedAddress(held)] = RetainedStamp(
                stamp: .init(order: held.order, seconds: held.sinceSeconds),
                untilSeconds: held.untilSeconds)
        }
        for held in message.moved { floating[try ScopedAddress(held)] = held.untilSeconds }
        for held in message.missing { keptAtIPAM[try ScopedAddress(held)] = held.untilSeconds }
        ipv4Losses = try IPv4Losses(message.ipv4Losses)
        startedSeconds = message.hasStartedSeconds ? message.startedSeconds : nil
    }

    fileprivate var message: MessageGuestEntry.Past {
        var message = MessageGuestEntry.Past()
        if let restartDeadlineSeconds { message.returnsBySeconds = restartDeadlineSeconds }
        if let formerName {
            message.name.text = formerName.text
            message.name.untilSeconds = formerName.untilSeconds
        }
        message.names = lostNames.sorted { $0.key < $1.key }.map { name, held in
            held.stamp.message(of: name, until: held.untilSeconds)
        }
        message.addresses = lostAddresses.sorted { $0.key < $1.key }.map { address, held in
            held.stamp.message(of: address, until: held.untilSeconds)
        }
        message.moved = Self.messages(of: floating)
        message.missing = Self.messages(of: keptAtIPAM)
        if ipv4Losses != IPv4Losses() { message.ipv4Losses = ipv4Losses.message }
        if let startedSeconds { message.startedSeconds = startedSeconds }
        return message
    }

    fileprivate static func messages(
        of ends: [ScopedAddress: UInt64]
    ) -> [MessageGuestEntry.HeldAddress] {
        ends.sorted { $0.key < $1.key }.map { address, until in
            GuestEntry.Stamp(order: 0, seconds: 0).message(of: address, until: until)
        }
    }
}

extension IPv4Losses {
    fileprivate init(_ message: MessageGuestEntry.IPv4Losses) throws(ClusterStateError) {
        for held in message.recent { recent[try ScopedAddress(held)] = held.untilSeconds }
        isIntended = message.isIntended
        guard message.hasLast else { return }
        last = LastAddress(
            interface: message.last.interface,
            address: try FieldReading.address(message.last.address, "ipv4_losses.last.address"),
            untilSeconds: message.last.untilSeconds)
    }

    fileprivate var message: MessageGuestEntry.IPv4Losses {
        var message = MessageGuestEntry.IPv4Losses()
        message.recent = GuestHistory.messages(of: recent)
        message.isIntended = isIntended
        if let last {
            message.last.interface = last.interface
            message.last.address = last.address.description
            message.last.untilSeconds = last.untilSeconds
        }
        return message
    }
}
