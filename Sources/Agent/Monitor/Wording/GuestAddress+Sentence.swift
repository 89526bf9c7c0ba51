import Inventory
import Problems
import StateStorage

extension GuestAddress.Origin {
    /// How the address became known, as a phrase.
    package var sentence: String {
        switch self {
        case .cloudInit: "the cloud-init settings in Proxmox"
        case .configured: "the guest's configuration or the IPAM in Proxmox"
        case .agent: "the guest agent"
        case .host: "the host that runs it"
        case .neighbour: "the neighbour table of its host"
        case .heard: "the traffic on its port"
        case .assigned: commandAdvice(onPage: "set by you", "`pipamctl guest set`")
        }
    }
}
