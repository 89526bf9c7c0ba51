package import Planning

/// How one kind of server describes a claim's address, and whether somebody has edited that.
///
/// As with a guest's fields, the mark has a digest of what pipam wrote. A mark from before 0.7.0
/// has none, so the text is compared with what pipam would have written.
package protocol ClaimDescription {
    associatedtype Field: InventoryField

    /// The most Unicode scalars that the server stores.
    static var limit: Int { get }
    /// What the server keeps of a text that it is sent.
    static func stored(_ text: String) -> String
    /// A form that is the same whether or not the server has escaped the text.
    static func comparable(_ text: String) -> String
}

extension ClaimDescription {
    /// The name of the field, at the server and in the mark.
    package static var field: String { "description" }
    /// The fixed prefix of every claim's description.
    package static var start: String { "claimed for" }

    /// The description to write.
    package static func text(for holder: String) -> String { stored(shortened(holder)) }

    /// What follows the prefix in a description; `nil` if it does not begin like one of pipam's.
    package static func holder(in text: String) -> String? {
        text.hasPrefix(start + " ") ? String(text.dropFirst(start.count + 1)) : nil
    }

    /// The digest of the description, keyed by field name, to store with a new address so that
    /// later edits show.
    package static func written(for label: AddressLabel) -> [String: String] {
        [field: Field.digest(plain(text(for: label.holder)))]
    }

    /// Whether a row's description still says what pipam wrote.
    package static func isUnchanged(
        _ text: String, mark: GuestMark?, written: [String: String], among claims: ClaimedAddresses
    ) -> Bool {
        let claim = claims[mark?.claim]
        if let claim, claim.holders.contains(where: { describes(text, $0) }) { return true }
        if let digest = written[field] { return digest == Field.digest(plain(text)) }
        guard let holder = holder(in: text)?[...] else { return false }
        // A guest's mark has replaced the claim's, or the claim was lost with the state.
        guard let claim else { return isGuest(holder, isCut: isCut(text)) || isKey(holder) }
        return claim.mayNameGuest && isGuest(holder, isCut: isCut(text))
    }

    /// The description "claimed for `holder`", truncated to the server's limit.
    private static func shortened(_ holder: String) -> String {
        String("\(start) \(holder)".unicodeScalars.prefix(limit))
    }

    /// Whether the text reaches the server's length limit, and so may have been truncated.
    private static func isCut(_ text: String) -> Bool { text.unicodeScalars.count >= limit }

    /// Normalises escaping and whitespace for comparison, since servers and their forms drop
    /// blanks.
    private static func plain(_ text: String) -> String {
        comparable(text).split(whereSeparator: \.isWhitespace).joined(separator: " ")
    }

    /// Whether `found` is pipam's description for `holder`, allowing for escaping and truncation.
    private static func describes(_ found: String, _ holder: String) -> Bool {
        // A server that cuts a text after escaping it can leave half an entity.
        let beginning = isCut(found) ? plain(found.replacing(#/&#?\w*$/#, with: "&")) : nil
        return [shortened(holder), text(for: holder)].map(plain).contains { sent in
            sent == plain(found) || beginning.map(sent.hasPrefix) ?? false
        }
    }

    /// Whether a description's holder looks like a guest: "web", "guest 101" or "web of ann@pve".
    private static func isGuest(_ holder: Substring, isCut: Bool) -> Bool {
        guard let guest = holder.prefixMatch(of: #/guest \d+|[A-Za-z0-9._\-]+/#) else {
            return false
        }
        let user = holder[guest.range.upperBound...]
        return user.isEmpty || user.wholeMatch(of: #/[ ]of \S+@\S+/#) != nil
            || isCut && user.wholeMatch(of: #/[ ](o|of|of \S*)?/#) != nil
    }

    /// Whether a description's holder looks like a claim key: a client's, which has no blank, or
    /// one that pipam generates.
    private static func isKey(_ holder: Substring) -> Bool {
        let own = #/id \S{1,8}|(offer|ipam|reserved) [0-9a-f.:]+|new entry \d+( \([^()]*\))?/#
        return !holder.contains(where: \.isWhitespace) || holder.wholeMatch(of: own) != nil
    }
}
