import HTTPClient
import JSON
import ProxmoxGuests

/// Turns Proxmox's HTTP answers into values and errors.
enum Answer {
    /// The value of `data`, or the error. `token` is the token's id, for the message.
    static func read(
        _ response: HTTPResponse, to call: Call, token: String
    ) -> Result<JSONValue, ProxmoxError> {
        if response.isSuccess { return data(response, call) }
        let message = message(response)
        switch (response.status, call.node) {
        case (401, nil):
            return .failure(.tokenRefused(token: token))
        case (401, let node?):
            // The API's host accepted the token, and the node checks it again, with its own clock
            // and its own copy of the file.
            return .failure(.refusedByNode(node: node, token: token))
        case (403, _):
            return .failure(.forbidden(call: call.path, message: message))
        case (595...599, let node?):
            // pveproxy's codes for a node that it could not reach or that was too slow.
            let text = "\(response.status) \(message)".trimmed
            return .failure(.nodeUnreachable(node: node, message: text))
        case (500, _) where isMissing(message, call):
            return .failure(.missing(call: call.path, message: message))
        default:
            return .failure(
                .refused(call: call.path, status: response.status, message: message))
        }
    }

    private static func data(
        _ response: HTTPResponse, _ call: Call
    ) -> Result<JSONValue, ProxmoxError> {
        do {
            let document = try JSONValue(parsing: response.body)
            guard let data = document.members?["data"] else {
                return .failure(.malformed(call: call.path, reason: "no data in it"))
            }
            // Changes of a node's network that are not applied yet stand beside `data`.
            if case .network = call, document["changes"] != nil { return .success(document) }
            return .success(data)
        } catch {
            return .failure(.malformed(call: call.path, reason: "\(error)"))
        }
    }

    /// The text of an error: in the body, else in the status line, where Proxmox VE 8 puts it.
    private static func message(_ response: HTTPResponse) -> String {
        var texts: [String] = []
        if let body = try? JSONValue(parsing: response.body) {
            texts = [body["message"]?.text ?? ""]
            for (name, text) in (body["errors"]?.members ?? [:]).sorted(by: { $0.key < $1.key }) {
                texts.append("\(name): \(text.text ?? "")")
            }
        }
        let text = texts.map(\.oneLine).filter { !$0.isEmpty }.joined(separator: "; ")
        return text.isEmpty ? response.reason.oneLine : text.oneLine
    }

    /// Whether the error is "Configuration file 'nodes/pve1/qemu-server/999.conf' does not exist"
    /// for this guest and node. Only that message proves that the guest is not there.
    ///
    /// Proxmox checks the right to a vnet's running subnets in the configuration that is not yet
    /// applied, and fails likewise if the vnet was deleted from that.
    private static func isMissing(_ message: String, _ call: Call) -> Bool {
        if case .subnets(let vnet) = call {
            return message.hasPrefix("sdn vnet '\(vnet)' does not exist")
        }
        guard let guest = call.guest, let node = call.node else { return false }
        return message.hasPrefix("Configuration file 'nodes/\(node)/")
            && message.contains("/\(guest).conf' does not exist")
    }
}
