/// Which settings setup may write while some hosts run an older version.
extension SetupQuestions {
    /// A setting that older agents refuse. The raw value is the first level that knows it.
    enum NewerSetting: UInt32 {
        case listening = 3
        case askingGuests = 4
        case mail = 5
        case addressTags = 6
        case page = 9
    }

    /// Whether every member accepts the setting. So it is if no agent answers.
    func allHostsKnow(_ setting: NewerSetting) -> Bool {
        commonLevel.map { $0 >= setting.rawValue } ?? true
    }
}
