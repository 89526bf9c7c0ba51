import Control
import ControlServing

/// Makes and redeems one-time links that log in to the page.
struct LinkOperations: Sendable {
    let webLinks: WebLinks

    var routes: [Route] { [Route(LinkAPI.make, make), Route(LinkAPI.redeem, redeem)] }

    /// Makes a login link for the user who calls on the control socket.
    func make() async throws(ControlError) -> LinkAnswer {
        let user = ControlAuthor.current.map { $0.login ?? $0.user }
        let name = user.map { $0.name.isEmpty ? "\($0.number)" : $0.name } ?? "root"
        guard let link = webLinks.make(for: name) else {
            throw .conflict(
                "the web page is not enabled on this host", remedy: "run pipamctl setup --web")
        }
        return link
    }

    /// Consumes a login link, and returns the user that it was made for.
    func redeem(_ code: String) async throws(ControlError) -> LinkOwner {
        guard let user = webLinks.redeem(code) else {
            throw .notFound(
                "the link was used or has expired", remedy: "pipamctl web prints a new one")
        }
        return LinkOwner(user: user)
    }
}
