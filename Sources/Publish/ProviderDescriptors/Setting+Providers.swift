package import SettingsSchema

/// The keys that every provider's section has.
extension Setting where Values: ProviderDescriptor {
    package static var autoApprove: Setting {
        Setting(
            "\(Values.section).auto_approve", \.isAutomaticallyApproved, .boolean,
            "Write without waiting for the first pipamctl plan apply.")
    }

    package static var delay: Setting {
        Setting(
            "\(Values.section).delay", \.delay, .seconds(0...300), "How long changes are batched.")
    }
}
