import Control
import GuardedFiles
import HTTPServer

/// The page's files, read once. Nothing else is ever served from the disk.
struct PageFiles: Sendable {
    private static let types = [
        "html": "text/html; charset=utf-8", "css": "text/css; charset=utf-8",
        "js": "text/javascript; charset=utf-8", "svg": "image/svg+xml",
    ]

    private var files: [String: (octets: [UInt8], type: String)] = [:]

    /// Reads a folder and those directly below it.
    init(in folder: String) throws(ControlError) {
        let paths = (FolderListing.names(in: folder) ?? []).flatMap { name in
            FolderListing.names(in: "\(folder)/\(name)")?.map { "/\(name)/\($0)" } ?? ["/\(name)"]
        }
        for path in paths {
            guard let type = path.split(separator: ".").last.flatMap({ Self.types[String($0)] }),
                let file = try? FileContent(path: folder + path, maximumOctets: 1 << 20)
            else { continue }
            files[path == "/index.html" ? "/" : path] = (file.octets, type)
        }
        guard files["/"] != nil else {
            throw .broken(
                "\(folder) has no index.html", remedy: "name the page's folder with --page")
        }
        let sources = files.mapValues { String(decoding: $0.octets, as: UTF8.self) }
        files["/main.js"]?.octets = Array(JoinedScript("/main.js", sources: sources).text.utf8)
    }

    subscript(path: Substring) -> ServedResponse? {
        files[String(path)].map { ServedResponse($0.octets, type: $0.type) }
    }
}
