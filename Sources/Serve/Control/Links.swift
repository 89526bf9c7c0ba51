/// The operations on one-time links that log in to the page.
package enum LinkAPI {
    /// Make a link to the page that works once.
    package static let make = ControlOperation<Void, LinkAnswer>(
        .post("/v1/web/link"))

    /// Use up the link with this code.
    package static let redeem = ControlOperation<String, LinkOwner>(
        .post("/v1/web/redeem", remote: .server), defaults: "",
        fields: [Field("code", \.self, .text(128)).required()])
}
