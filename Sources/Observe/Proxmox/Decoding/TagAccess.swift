import Inventory
import JSON
import Problems
import ProxmoxGuests

/// Who may give a guest which tags (`/cluster/options`, datacenter.cfg(5)).
struct TagAccess {
    /// Anybody who may edit a guest may give it any tag but the registered ones.
    private let isFree: Bool
    /// Tags that everybody who may edit a guest can give it.
    private let allowed: Set<String>
    /// Tags that need Sys.Modify on `/`, whatever the other settings say.
    private let registered: Set<String>

    /// Reads settings as objects or as texts; versions of the API differ.
    init(_ options: JSONValue) {
        let access = options["user-tag-access"]
        let properties = PropertyString(access?.text ?? "")
        let mode = access?["user-allow"]?.text ?? properties["user-allow"] ?? "free"
        // With "existing", tags that any guest has are free, trusted ones too.
        isFree = mode != "none" && mode != "list"
        let list = access?["user-allow-list"] ?? properties["user-allow-list"].map { .string($0) }
        allowed = mode == "list" ? Self.tags(list) : []
        registered = Self.tags(options["registered-tags"])
    }

    private static func tags(_ value: JSONValue?) -> Set<String> {
        let texts = value?.elements?.compactMap(\.text) ?? [value?.text ?? ""]
        return Set(texts.flatMap { TagList.split($0.asciiLowercased) })
    }

    /// The tags among these that everybody who may edit a guest can give it, sorted.
    func open(among tags: Set<String>) -> [String] {
        tags.filter { tag in
            let tag = tag.asciiLowercased
            return !registered.contains(tag) && (isFree || allowed.contains(tag))
        }.sorted()
    }

    /// The problem if trusted tags are open to everybody who may edit a guest; `nil` if none is.
    func caution(trusted: Set<String>) -> Problem? {
        let open = open(among: trusted)
        guard !open.isEmpty else { return nil }
        let names = open.joined(separator: ", ")
        return Problem(
            .apiCaution, .api,
            "everybody who may edit a guest can give it these trusted tags: \(names)",
            remedies: [
                Remedy(
                    "register them under Datacenter, Options, Registered Tags",
                    "setting them then needs Sys.Modify on /")
            ],
            items: open.map { "tag \($0)" }, namesAllItems: true)
    }
}
