/// What one name server says of a name's addresses.
package enum AddressLookup: Equatable, Sendable {
    case addresses([String])
    /// The server refused, or does not know the name; with the response code's name.
    case refusal(String)
    /// There was no answer; with the system's reason, if there is one.
    case silence(String)

    /// Asks for the addresses of one family.
    package static func ask(_ server: NameServerEndpoint, for name: String, isIPv4: Bool) async
        -> Self
    {
        let question = DNSQuestion(name: name, type: isIPv4 ? .a : .aaaa)
        return Self(await DNSExchange.ask([(server, question)], timeout: .seconds(4))[0])
    }

    init(_ outcome: DNSExchange.Outcome) {
        switch outcome {
        case .reply(let reply) where reply.code == DNSReply.Code.noError:
            self = .addresses(reply.data(of: .a) + reply.data(of: .aaaa))
        case .reply(let reply):
            let names = [1: "FORMERR", 2: "SERVFAIL", 3: "NXDOMAIN", 4: "NOTIMP", 5: "REFUSED"]
            self = .refusal(names[Int(reply.code)] ?? "code \(reply.code)")
        case .silence: self = .silence("no answer")
        case .closed: self = .silence("Connection refused")
        case .unreachable(let reason): self = .silence(reason)
        }
    }
}
