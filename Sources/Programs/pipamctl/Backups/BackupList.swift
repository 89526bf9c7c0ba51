import Control
import Glibc
import GuardedFiles
import TerminalText

/// The output of `pipamctl backup list`. It needs no agent, since that may be what is lost.
struct BackupList: Encodable {
    struct Item: Encodable {
        let file: String
        /// When it was made, such as 2026-12-24T03:00:00Z.
        let made: String
        let cluster: String
        let isEncrypted: Bool
        let holds: String
    }

    /// The backups, the newest last.
    let backups: [Item]

    /// Prints the backups in the package's directory.
    static func print(_ common: CommonOptions) throws {
        let list = try BackupList(in: AutomaticBackup.folder)
        try common.print(list, as: try JSONText.encode(list), text: \.text)
    }

    init(in folder: String) throws(ControlError) {
        guard let names = FolderListing.names(in: folder) ?? (errno == ENOENT ? [] : nil) else {
            guard errno == EACCES else { throw BackupFiles.failure("listing", folder) }
            throw .notPermitted("only root may list \(folder)", remedy: "run it as root")
        }
        let items = names.filter { !$0.hasSuffix(BackupFiles.unfinished) }.compactMap { name in
            let head = BackupHead(path: "\(folder)/\(name)")
            return head["Cluster"].map { cluster in
                Item(
                    file: "\(folder)/\(name)",
                    made: String(head["Made"]?.prefix { $0 != " " } ?? ""),
                    cluster: cluster,
                    isEncrypted: head.publicKey != nil,
                    holds: head["Holds"] ?? "")
            }
        }
        backups = items.sorted { ($0.made, $0.file) < ($1.made, $1.file) }
    }

    var text: String {
        guard !backups.isEmpty else {
            return "There is no backup in \(AutomaticBackup.folder). To make one: "
                + "systemctl start pipam-backup\n"
        }
        var table = TextTable(
            "FILE", "MADE", "CLUSTER", "ENCRYPTED", "HOLDS", minor: ["MADE", "ENCRYPTED"],
            whole: ["FILE"])
        for item in backups {
            table.append(
                item.file, item.made, String(item.cluster.prefix(8)),
                Wording.yesOrNo(item.isEncrypted), item.holds)
        }
        return table.text
    }
}
