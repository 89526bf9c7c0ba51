import ClusterMessages
import Inventory
import SwiftProtobuf

extension Device {
    fileprivate init(_ message: MessageDevice) throws(ClusterStateError) {
        self.init(
            try FieldReading.address(message.address, "device.address"),
            mac: try FieldReading.mac(message.mac, "device.mac"), isReply: message.isReply)
        firstSeconds = message.firstSeconds
        lastSeconds = message.lastSeconds
        arrivedInBulk = message.isBulk
        if message.hasPort {
            let site = try SiteID(field: message.port.site, "device.site")
            port = Port(
                vmid: VMID(message.port.vmid, at: site), interface: message.port.interface,
                vlan: VLANID(Int(message.port.vlan)))
        }
        guard message.hasConflict else { return }
        conflict = Conflict(
            holderMAC: try FieldReading.mac(message.conflict.holderMac, "device.holder_mac"),
            seconds: message.conflict.seconds)
        conflict?.isResolved = message.conflict.isOver
        conflict?.isConfirmed = message.conflict.isConfirmed
    }

    fileprivate var message: MessageDevice {
        var message = MessageDevice()
        message.address = address.description
        message.mac = mac.bits
        message.isReply = isReply
        message.isBulk = arrivedInBulk
        message.firstSeconds = firstSeconds
        message.lastSeconds = lastSeconds
        if let port {
            message.port.vmid = port.vmid.number
            message.port.site = port.vmid.site.name
            message.port.interface = port.interface
            message.port.vlan = UInt32(port.vlan?.number ?? 0)
        }
        if let conflict {
            message.conflict.holderMac = conflict.holderMAC.bits
            message.conflict.seconds = conflict.seconds
            message.conflict.isOver = conflict.isResolved
            message.conflict.isConfirmed = conflict.isConfirmed
        }
        return message
    }
}

extension DeviceReport {
    init(_ message: MessageReportDevices) throws(ClusterStateError) {
        self.init(
            try message.devices.map { device throws(ClusterStateError) in try Device(device) },
            in: try ClaimPool(message.pool), wasAsked: message.wasAsked,
            scanned: message.hasScanned
                ? try AddressRange(message.scanned, "report_devices.scanned") : nil,
            silent: try message.silent.map { device throws(ClusterStateError) in
                try Device(device).key
            })
    }

    var message: MessageReportDevices {
        var message = MessageReportDevices()
        message.pool = pool.message
        message.devices = devices.map(\.message)
        message.wasAsked = wasAsked
        message.silent = silent.map { Device($0.address, mac: $0.mac, isReply: false).message }
        if let scanned { message.scanned = scanned.message }
        return message
    }
}

extension DeviceTable {
    /// The devices of each network, for a snapshot.
    var records: [SnapshotRecord] {
        networks.sorted { $0.key < $1.key }.map { pool, network in
            var message = MessageNetworkDevices()
            message.pool = pool.message
            message.isBehindGuests = senders == .guests
            message.devices = network.devices.sorted { $0.key < $1.key }.map(\.value.message)
            message.proxies = network.proxies.sorted { $0.key < $1.key }.map { mac, seconds in
                .with {
                    $0.mac = mac.bits
                    $0.seconds = seconds
                }
            }
            message.arrivals = UInt32(clamping: network.arrivals)
            message.arrivalsSinceSeconds = network.arrivalsSinceSeconds
            if let seconds = network.floodSeconds { message.floodSeconds = seconds }
            return .networkDevices(message)
        }
    }

    mutating func restore(_ message: MessageNetworkDevices) throws(ClusterStateError) {
        var network = NetworkDevices()
        for stored in message.devices {
            let device = try Device(stored)
            network.devices[device.key] = device
        }
        for proxy in message.proxies {
            network.proxies[try FieldReading.mac(proxy.mac, "network_devices.proxies")] =
                proxy.seconds
        }
        network.arrivals = Int(message.arrivals)
        network.arrivalsSinceSeconds = message.arrivalsSinceSeconds
        network.floodSeconds = message.hasFloodSeconds ? message.floodSeconds : nil
        replace(try ClaimPool(message.pool), with: network)
    }
}
