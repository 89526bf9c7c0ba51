import Inventory
import SettingsSchema

extension ConfigurationKey {
    static let netBox = SettingList(
        defaults: Configuration.NetBox(url: "", token: .placeholder),
        [
            Setting(
                "ipam.netbox.url", .text, default: "(none)", "Such as https://netbox.example.com."),
            Setting("ipam.netbox.token", .secret, default: "(none)", "The API token."),
            Setting(
                "ipam.netbox.token_file", .text, default: "(credential netbox-token)",
                "A file with that token."),
            Setting(
                "ipam.netbox.cluster", \.cluster, .text,
                "The guests' cluster in NetBox; created if missing."),
            Setting(
                "ipam.netbox.fields", .texts, default: "(all but comments)",
                "Fields to write: \(NetBoxFields.all.joined(separator: ", "))."),
            Setting(
                "ipam.netbox.defaults", .texts, default: "[]",
                "Initial values for new objects, such as \"tenant=sales\"."),
            Setting(
                "ipam.netbox.ca_file", .text, default: "(the system's)",
                "Trusted CA certificates (PEM)."),
            Setting(
                "ipam.netbox.fingerprint", .text, default: "(none)",
                "Accept only the certificate with this SHA-256. With ca_file, both must hold."
            ),
            Setting(
                "ipam.netbox.insecure", .boolean, default: "false",
                "Skip certificate verification; do not warn about http://."),
            Setting(
                "ipam.netbox.auto_approve", \.isAutomaticallyApproved, .boolean,
                "Write without waiting for the first pipamctl plan apply."),
            Setting(
                "ipam.netbox.timeout", \.timeout, .seconds(5...600),
                "Timeout per request, and a new leader's wait before it writes."),
            Setting(
                "ipam.netbox.delay", \.delay, .seconds(0...300), "How long changes are batched."),
            Setting(
                "ipam.netbox.claim_networks", .networks, default: "[]",
                "Networks in which NetBox allocates claimed addresses. Set the same on "
                    + "every host."),
        ])

    static let phpIPAM = SettingList(
        defaults: Configuration.PHPIPAM(url: "", access: .appCode(.placeholder)),
        [
            Setting(
                "ipam.provider", .choice(["netbox", "phpipam"]), default: "(none)",
                "Optional; the provider's section is enough."),
            Setting(
                "ipam.phpipam.url", .text, default: "(none)", "Such as https://ipam.example.com."),
            Setting("ipam.phpipam.app", .text, default: "\"pipam\"", "The app ID."),
            Setting("ipam.phpipam.token", .secret, default: "(none)", "The app code."),
            Setting(
                "ipam.phpipam.token_file", .text, default: "(credential phpipam-token)",
                "A file with that code."),
            Setting(
                "ipam.phpipam.user", .text, default: "(none)",
                "The user, for an app without a code."),
            Setting("ipam.phpipam.password", .secret, default: "(none)", "That user's password."),
            Setting(
                "ipam.phpipam.password_file", .text, default: "(credential phpipam-password)",
                "A file with that password."),
            Setting(
                "ipam.phpipam.sections", .texts, default: "(all)",
                "The sections whose subnets pipam uses."),
            Setting(
                "ipam.phpipam.fields", .texts, default: "(all)",
                "Fields to write: hostname, mac, owner, tag."),
            Setting(
                "ipam.phpipam.ca_file", .text, default: "(the system's)",
                "Trusted CA certificates (PEM)."),
            Setting(
                "ipam.phpipam.fingerprint", .text, default: "(none)",
                "Accept only the certificate with this SHA-256. With ca_file, both must hold."
            ),
            Setting(
                "ipam.phpipam.insecure", .boolean, default: "false",
                "Skip certificate verification; do not warn about http://."),
            Setting(
                "ipam.phpipam.auto_approve", \.isAutomaticallyApproved, .boolean,
                "Write without waiting for the first pipamctl plan apply."),
            Setting(
                "ipam.phpipam.timeout", \.timeout, .seconds(5...600),
                "Timeout per request, and a new leader's wait before it writes."),
            Setting(
                "ipam.phpipam.delay", \.delay, .seconds(0...300), "How long changes are batched."),
            Setting(
                "ipam.phpipam.claim_networks", .networks, default: "[]",
                "Networks in which phpIPAM allocates claimed addresses."),
        ])
}
