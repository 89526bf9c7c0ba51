import ClusterMessages
import Inventory
import Records

extension CommandAuthor {
    init(_ message: MessageAuthor) {
        self.init(
            user: User(message.user), login: message.hasLogin ? User(message.login) : nil,
            host: message.host, request: message.request)
    }

    var message: MessageAuthor {
        var message = MessageAuthor()
        message.user = user.message
        if let login { message.login = login.message }
        message.host = host
        message.request = request
        return message
    }
}

extension CommandAuthor.User {
    fileprivate init(_ message: MessageAuthor.User) {
        self.init(number: message.number, name: message.name)
    }

    fileprivate var message: MessageAuthor.User {
        var message = MessageAuthor.User()
        message.number = number
        message.name = name
        return message
    }
}

extension GuestHiding {
    init(_ message: MessageHideGuest) throws(ClusterStateError) {
        self.init(
            try GuestID(message.guest), isHidden: message.isHidden,
            comment: message.comment)
    }

    var message: MessageHideGuest {
        var message = MessageHideGuest()
        message.guest = guest.message
        message.isHidden = isHidden
        message.comment = comment
        return message
    }
}

extension Restoration {
    init(_ message: MessageRestoreState) throws(ClusterStateError) {
        var serials: [DomainName: SerialNumber] = [:]
        for zone in message.serials {
            serials[try FieldReading.name(zone.apex, "restore_state.serials")] = SerialNumber(
                zone.serial)
        }
        self.init(
            marks: message.hasMarks ? ClusterID(message.marks) : nil, serials: serials,
            claims: try message.claims.map(Claim.init),
            allocations: try message.allocations.map(Allocation.init))
    }

    var message: MessageRestoreState {
        var message = MessageRestoreState()
        if let marks { message.marks = marks.message }
        message.serials = serials.sorted { $0.key < $1.key }.map { $1.message(for: $0) }
        message.claims = claims.map(\.message)
        message.allocations = allocations.map(\.message)
        return message
    }
}
