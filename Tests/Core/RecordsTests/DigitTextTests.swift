import Records
import Testing

struct DigitTextTests {
    /// The examples of RFC 4648 section 10.
    @Test(arguments: [("", ""), ("f", "Zg=="), ("fo", "Zm8="), ("foobar", "Zm9vYmFy")])
    func base64IsReadAndWritten(_ plain: String, _ text: String) {
        #expect(DigitText.base64(plain.utf8) == text)
        #expect(DigitText.octets(base64: text) == Array(plain.utf8))
    }

    @Test(arguments: ["Zg", "Zg=", "Zg===", "Zg=A", "====", "Z===", "Zm9v====", "Zm-_", "Zm9\n"])
    func otherTextIsNoBase64(_ text: String) {
        #expect(DigitText.octets(base64: text) == nil)
    }
}
