import Inventory
import Problems

/// The remedies that several problems of guests share.
extension Remedy {
    static func hide(_ vmid: VMID) -> Remedy {
        Remedy("if it needs no name, run `pipamctl guest hide \(vmid)`", action: .hide)
    }

    static func setAddress(of vmid: VMID) -> Remedy {
        Remedy(
            "if its address is not from DHCP, run `pipamctl guest set \(vmid) --address ADDRESS`",
            action: .setAddress)
    }

    static func allowNames(_ commands: [ShellCommand]) -> Remedy {
        "to give it that name, run \(chain: commands)"
    }

    /// The remedy of a summary problem, which only counts further problems that are not listed.
    static func fixListedFirst(action: Problem.Action? = nil) -> Remedy {
        Remedy("fix the listed ones first", "`pipamctl status` then lists the next", action: action)
    }
}

extension Guest {
    /// Tells the user where to change the guest's address. Setting one in pipam changes only DNS.
    var renumbering: Phrase {
        let hasCloudInit = interfaces.flatMap(\.addresses).contains {
            $0.origin == .cloudInit || $0.isAlsoConfigured
        }
        let place =
            kind == .lxc
            ? "in Proxmox, under Network"
            : hasCloudInit
                ? "in Proxmox, under Cloud-Init, and restart it"
                : "inside the VM, at its console in Proxmox"
        return "give \(label) another address \(place)"
    }
}
