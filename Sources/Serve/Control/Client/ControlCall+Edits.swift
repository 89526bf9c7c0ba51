extension ControlCall<EditAnswer> {
    /// Sets a guest's name, aliases or addresses.
    package static func setGuest(_ vmid: UInt32, _ request: GuestSetRequest) throws(ControlError)
        -> Self
    {
        try Self(.setGuest, in: "\(vmid)", sending: request)
    }

    /// Takes them away again.
    package static func unsetGuest(_ vmid: UInt32, _ request: GuestUnsetRequest)
        throws(ControlError) -> Self
    {
        try Self(.unsetGuest, in: "\(vmid)", sending: request)
    }

    /// Gives up guests that are not back after a restore.
    package static func forgetGuests(_ request: ForgetRequest) throws(ControlError) -> Self {
        try Self(.forgetGuests, sending: request)
    }

    /// Adds an entry for an address.
    package static func addEntry(_ request: EntryRequest) throws(ControlError) -> Self {
        try Self(.addEntry, sending: request)
    }

    /// Changes an entry.
    package static func setEntry(_ request: EntryRequest) throws(ControlError) -> Self {
        try Self(.setEntry, sending: request)
    }

    /// Removes an entry.
    package static func removeEntry(_ request: EntryRequest) throws(ControlError) -> Self {
        try Self(.removeEntry, sending: request)
    }

    /// Adds and updates entries from a table.
    package static func importEntries(text: [UInt8], dryRun: Bool) -> Self {
        Self(.importEntries, ["dry_run": "\(dryRun)"], text: text)
    }

    /// Takes a change back.
    package static func undo(_ request: UndoRequest) throws(ControlError) -> Self {
        try Self(.undo, sending: request)
    }
}

extension ControlCall<String> {
    /// The entries as CSV.
    package static var exportEntries: Self { Self(.exportEntries) }
}
