import Control
import ControlServing
import Inventory
import Problems

// The page has buttons in place of pipamctl. Its errors and warnings leave out the commands.

/// Whether the present request comes from a browser. Scripts have an API token, or use the socket.
private var isForPage: Bool { RemoteCaller.current?.user.hasToken == false }

/// Words that name a command or an option of pipamctl; empty for the page.
func commandHint(_ text: String) -> String { isForPage ? "" : text }

/// Advice that is worded in one way for the page, and in another for everybody else.
func commandAdvice(onPage text: String, _ usual: Phrase) -> String {
    isForPage ? text : usual.description
}

extension Withholding {
    /// The reason, for the page without the command that ends it.
    var textForCaller: String { isForPage ? plainText : description }
}
