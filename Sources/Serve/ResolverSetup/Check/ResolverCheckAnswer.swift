package import Problems

/// Whether resolvers know a guest, and which step between them and our zones fails. Printed by
/// `pipamctl resolver check --json`.
package struct ResolverCheckAnswer: Codable, Hashable, Sendable {
    /// The guest's name in Proxmox, or else its number.
    package let guest: String
    /// One step for each server and query.
    package let steps: [Step]
    /// One step for each resolver and each other forward zone. They do not change the exit status.
    package let zones: [Step]
}

extension ResolverCheckAnswer {
    /// The kind of the server.
    package enum Role: String, Codable, Hashable, Sendable, CaseIterable {
        /// A member of the cluster.
        case agent
        case resolver
    }

    /// The result of a query.
    package enum State: String, Codable, Hashable, Sendable, CaseIterable {
        /// The server gives the expected answer.
        case answers
        /// No answer came in time.
        case silent
        /// Nobody listens at the port.
        case portClosed = "port_closed"
        /// There is no route to the server.
        case unreachable
        /// The server refuses to answer this host.
        case refused
        /// An agent has no such record.
        case missing
        /// The resolver gives another answer, from its cache or from other servers.
        case different
        /// The resolver's cache says that there is no such record.
        case remembersNothing = "remembers_nothing"
        /// The resolver does not ask the agents for the zone.
        case notForwarded = "not_forwarded"
        /// A wildcard in the resolver, or further up in the DNS, answers for the zone's names.
        case wildcard
        /// The resolver has some answers from the agents, and some from another server.
        case unreliable
        /// The resolver asks the agents, but denies all names that it has not cached, since it has
        /// learnt that the zone's parent does not exist (RFC 8020).
        case deniesParent = "denies_parent"
        /// The resolver removes private addresses from answers.
        case rebindingProtection = "rebinding_protection"
        /// The resolver rejects unsigned answers, because the public DNS does not delegate the zone
        /// as unsigned.
        case notValidated = "not_validated"
        /// The resolver asks the agents and gets no answer.
        case agentsUnreachable = "agents_unreachable"
        /// The resolver leaves reverse names to others. That is right where others than guests are
        /// in the network.
        case leftToOthers = "left_to_others"
        /// The resolver asks the agents for the name of an address that only the router knows.
        case hidesOthers = "hides_others"
    }

    /// One query to one server.
    package struct Step: Codable, Hashable, Sendable {
        /// The kind of the server.
        package let role: Role
        /// The name of the agent's host, or of the resolver's program if it is known.
        package let name: String
        /// The address and port asked: "10.0.0.1:53".
        package let server: String
        /// The name and type asked for: "web1.example.com A".
        package let question: String
        package let state: State
        /// The state in one sentence; missing if the answer is as expected.
        package let message: String?
        /// The remedy; missing if there is none, or if nothing is wrong.
        package let remedy: String?
        /// The zone that a resolver was asked about, with the dot at the end.
        package var zone: String?
        /// A resolver's `remedy` as values, for the problem that the leader raises.
        package var remedies: [Remedy] = []

        private enum CodingKeys: CodingKey {
            case role, name, server, question, state, message, remedy, zone
        }
    }
}
