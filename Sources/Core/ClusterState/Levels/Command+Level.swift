import Inventory

extension Command.Body {
    /// The lowest level whose members can read the command. An earlier member would stop at it, so
    /// it is refused before it gets into the log.
    package var level: UInt32 {
        switch self {
        case .adopt, .addSite, .changeSite, .edit(.move): Level.v090
        case .claim(let request) where request.chosen != nil: Level.v090
        case .settleTransfers(let verdicts, _) where !verdicts.lineages.isEmpty: Level.v090
        case .edit(.entries(let edit)) where !edit.networks.isEmpty: Level.v090
        default: Level.v080
        }
    }

    /// Whether entries or a backup of a lower level may lie before the command. A snapshot behind
    /// it spares later versions their replay.
    package var changesRules: Bool {
        switch self {
        case .raiseLevel, .restoreBackup, .adopt(.finish): true
        default: false
        }
    }
}
