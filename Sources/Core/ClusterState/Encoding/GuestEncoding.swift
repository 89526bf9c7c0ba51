import ClusterMessages
import Inventory

extension GuestID {
    init(_ message: MessageGuestKey) throws(ClusterStateError) {
        let site = try SiteID(field: message.site, "guest_key.site")
        self.init(vmid: VMID(message.vmid, at: site), incarnation: message.incarnation)
    }

    var message: MessageGuestKey {
        var message = MessageGuestKey()
        message.vmid = vmid.number
        message.site = site.name
        message.incarnation = incarnation
        return message
    }
}

extension Guest {
    init(_ message: MessageGuest) throws(ClusterStateError) {
        self.init(
            id: try GuestID(message.key), kind: try Kind(message.kind),
            node: message.node)
        name = message.hasName ? message.name : nil
        hostName = message.hasHostName ? message.hostName : nil
        runState = RunState(message.runState)
        isTemplate = message.isTemplate
        lock = message.hasLock ? message.lock : nil
        virtualCPUs = Int(message.virtualCpus)
        memoryBytes = message.memoryBytes
        diskBytes = message.diskBytes
        pool = message.hasPool ? message.pool : nil
        tags = message.tags
        comment = message.comment
        isCommentWithheld = message.isCommentWithheld
        hasBeenObserved = message.hasBeenObserved_p
        settings = try GuestSettings(message.settings)
        settingsProblem = message.hasSettingsProblem ? message.settingsProblem : nil
        isSettled = message.isSettled
        addressProblem = message.hasAddressProblem ? AddressSilence(message.addressProblem) : nil
        isBooting = message.isBooting
        stoppedAtSeconds = message.hasStoppedAtSeconds ? message.stoppedAtSeconds : nil
        for interface in message.interfaces {
            interfaces.append(try GuestInterface(interface))
        }
    }

    var message: MessageGuest {
        var message = MessageGuest()
        message.key = id.message
        message.kind = kind.message
        message.node = node
        if let name { message.name = name }
        if let hostName { message.hostName = hostName }
        message.runState = runState.message
        message.isTemplate = isTemplate
        if let lock { message.lock = lock }
        message.virtualCpus = UInt32(clamping: virtualCPUs)
        message.memoryBytes = memoryBytes
        message.diskBytes = diskBytes
        if let pool { message.pool = pool }
        message.tags = tags
        message.comment = comment
        message.isCommentWithheld = isCommentWithheld
        message.interfaces = interfaces.map(\.message)
        message.hasBeenObserved_p = hasBeenObserved
        message.settings = settings.message
        message.isSettled = isSettled
        if let addressProblem { message.addressProblem = addressProblem.text }
        message.isBooting = isBooting
        if let stoppedAtSeconds { message.stoppedAtSeconds = stoppedAtSeconds }
        if let settingsProblem { message.settingsProblem = settingsProblem }
        return message
    }
}

extension Guest.Kind {
    init(_ message: MessageGuest.Kind) throws(ClusterStateError) {
        switch message {
        case .qemu: self = .qemu
        case .lxc: self = .lxc
        case .unspecified, .UNRECOGNIZED: throw .invalidValue(field: "guest.kind")
        }
    }

    var message: MessageGuest.Kind {
        switch self {
        case .qemu: .qemu
        case .lxc: .lxc
        }
    }
}

extension Guest.RunState {
    init(_ message: MessageGuest.RunState) {
        switch message {
        case .running: self = .running
        case .stopped: self = .stopped
        case .paused: self = .paused
        case .unknown, .UNRECOGNIZED: self = .unknown
        }
    }

    var message: MessageGuest.RunState {
        switch self {
        case .running: .running
        case .stopped: .stopped
        case .paused: .paused
        case .unknown: .unknown
        }
    }
}

extension GuestInterface {
    init(_ message: MessageInterface) throws(ClusterStateError) {
        self.init(key: message.key)
        mac = message.hasMac ? try FieldReading.mac(message.mac, "interface.mac") : nil
        guestName = message.hasGuestName ? message.guestName : nil
        bridge = message.hasBridge ? message.bridge : nil
        vlan = VLANID(Int(message.vlan))
        inheritsVLAN = message.inheritsVlan
        routingDomain = try FieldReading.routingDomain(
            message.routingDomain, "interface.routing_domain")
        isLinkDown = message.isLinkDown
        attachment = message.hasAttachment ? try Attachment(message.attachment) : nil
        for address in message.addresses {
            addresses.append(try GuestAddress(address))
        }
        gateways = try FieldReading.addresses(message.gateways, "interface.gateways")
        heard = try message.heard.map(HeardAddress.init)
        arpResult = message.hasQuestion ? try ARPCheckResult(message.question) : nil
        unconfirmedChange = message.hasDoubt ? try UnconfirmedAddressChange(message.doubt) : nil
        leases = try message.leases.map(Lease.init)
        ended = try message.ended.map(EndedAddress.init)
        silent = try FieldReading.addresses(message.silent, "interface.silent")
        lacksDHCPAnswer = message.lacksDhcpAnswer
        usesDHCP = message.usesDhcp
        addressesBeforeMove = try FieldReading.addresses(
            message.addressesBeforeMove, "interface.addresses_before_move")
        nextAddresses = try FieldReading.addresses(
            message.nextAddresses, "interface.next_addresses")
    }

    var message: MessageInterface {
        var message = MessageInterface()
        message.key = key
        if let mac { message.mac = mac.bits }
        if let guestName { message.guestName = guestName }
        if let bridge { message.bridge = bridge }
        message.vlan = UInt32(vlan?.number ?? 0)
        message.inheritsVlan = inheritsVLAN
        message.routingDomain = routingDomain.fieldText
        message.isLinkDown = isLinkDown
        if let attachment { message.attachment = attachment.message }
        message.addresses = addresses.map(\.message)
        message.gateways = gateways.map(\.description)
        message.heard = heard.map(\.message)
        if let arpResult { message.question = arpResult.message }
        if let unconfirmedChange { message.doubt = unconfirmedChange.message }
        message.leases = leases.map(\.message)
        message.ended = ended.map(\.message)
        message.silent = silent.map(\.description)
        message.lacksDhcpAnswer = lacksDHCPAnswer
        message.usesDhcp = usesDHCP
        message.addressesBeforeMove = addressesBeforeMove.map(\.description)
        message.nextAddresses = nextAddresses.map(\.description)
        return message
    }
}

extension GuestAddress {
    init(_ message: MessageAddress) throws(ClusterStateError) {
        self.init(
            try FieldReading.interfaceAddress(message.address, "address.address"),
            origin: try Origin(message.origin), device: message.device,
            deviceMAC: message.hasDeviceMac
                ? try FieldReading.mac(message.deviceMac, "address.device_mac") : nil)
        isAlsoConfigured = message.isAlsoConfigured
        isGivenUp = message.isGivenUp
        isListedLast = message.isListedLast
        outlivesPrefix = message.outlivesPrefix
        isPrimary = message.isPrimary
    }

    var message: MessageAddress {
        var message = MessageAddress()
        message.address = address.description
        message.origin = origin.message
        message.device = device
        if let deviceMAC { message.deviceMac = deviceMAC.bits }
        message.isAlsoConfigured = isAlsoConfigured
        message.isGivenUp = isGivenUp
        message.isListedLast = isListedLast
        message.outlivesPrefix = outlivesPrefix
        message.isPrimary = isPrimary
        return message
    }
}

extension GuestAddress.Origin {
    init(_ message: MessageAddress.Origin) throws(ClusterStateError) {
        switch message {
        case .cloudInit: self = .cloudInit
        case .configured: self = .configured
        case .agent: self = .agent
        case .host: self = .host
        case .neighbour: self = .neighbour
        case .heard: self = .heard
        case .unspecified, .UNRECOGNIZED: throw .invalidValue(field: "address.origin")
        }
    }

    var message: MessageAddress.Origin {
        switch self {
        case .cloudInit: .cloudInit
        // What the operator has set is encoded beside the guest.
        case .configured, .assigned: .configured
        case .agent: .agent
        case .host: .host
        case .neighbour: .neighbour
        case .heard: .heard
        }
    }
}

extension GuestSettings {
    init(_ message: MessageGuestSettings) throws(ClusterStateError) {
        self.init()
        isIgnored = message.isIgnored
        name = message.hasName ? message.name : nil
        aliases = message.aliases
        service = message.hasService ? message.service : nil
        primaryMAC =
            message.hasPrimaryMac
            ? try FieldReading.mac(message.primaryMac, "guest_settings.primary_mac") : nil
        tags = message.tags
        for override in message.mapping {
            mapping.append(
                MappingOverride(
                    network: try FieldReading.network(override.network, "mapping_override.network"),
                    domain: try FieldReading.name(override.domain, "mapping_override.domain")))
        }
    }

    var message: MessageGuestSettings {
        var message = MessageGuestSettings()
        message.isIgnored = isIgnored
        if let name { message.name = name }
        message.aliases = aliases
        if let service { message.service = service }
        if let primaryMAC { message.primaryMac = primaryMAC.bits }
        message.tags = tags
        message.mapping = mapping.map { override in
            var message = MessageMappingOverride()
            message.network = override.network.description
            message.domain = override.domain.description
            return message
        }
        return message
    }
}

extension GuestReport {
    init(_ message: MessageGuestReport) throws(ClusterStateError) {
        self.init(
            guest: try Guest(message.guest),
            addresses: message.addressesObserved
                ? .observed : .unknown(reason: AddressSilence(message.unknownReason)))
        isChosen = message.isChosen
    }

    var message: MessageGuestReport {
        var message = MessageGuestReport()
        message.guest = guest.message
        message.isChosen = isChosen
        switch addresses {
        case .observed: message.addressesObserved = true
        case .unknown(let reason): message.unknownReason = reason.text
        }
        return message
    }
}
