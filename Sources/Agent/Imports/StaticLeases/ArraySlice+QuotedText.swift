extension ArraySlice<UInt8> {
    /// After an opening quote: removes all up to the closing one, and returns what stands between
    /// them. A backslash escapes the next octet, and stays.
    mutating func removeQuotedText() -> Self {
        var end = startIndex
        while end < endIndex, self[end] != UInt8(ascii: "\"") {
            end += self[end] == UInt8(ascii: "\\") ? 2 : 1
        }
        let text = prefix(end - startIndex)
        self = dropFirst(text.count + 1)
        return text
    }
}
