/// The operations on one-time links that log in to the page.
/// - Group: agent
package enum LinkAPI {
    /// Make a link to this host's page that works once.
    /// - ID: makeLink
    package static let make = ControlOperation<Void, LinkAnswer>(
        .post("/v1/web/link"))

    /// Use a link up.
    ///
    /// The server of the page calls this for a browser that shows a link.
    /// - ID: redeemLink
    /// - Request: LinkRequest
    /// - `code`: The code in the link.
    /// - Example: {code: '0123'}
    package static let redeem = ControlOperation<String, LinkOwner>(
        .post("/v1/web/redeem", remote: .server), defaults: "",
        fields: [Field("code", \.self, .text(128)).required()])
}
