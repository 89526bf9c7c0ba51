import Control
import ControlServing
import Inventory
package import Problems

// The page has buttons in place of pipamctl. Its errors and warnings leave out the commands.

/// Whether the present request comes from a browser. Scripts have an API token, or use the socket.
private var isForPage: Bool { RemoteCaller.current?.user.hasToken == false }

/// Returns `text`, a hint about pipamctl, or an empty string if the request is from the web page.
package func commandHint(_ text: String) -> String { isForPage ? "" : text }

/// Returns `text` if the request is from the web page, and `usual` for every other caller.
package func commandAdvice(onPage text: String, _ usual: Phrase) -> String {
    isForPage ? text : usual.description
}

extension Withholding {
    /// Why something is not published. For the web page, the pipamctl hint is left out.
    package var textForCaller: String { isForPage ? plainText : description }
}
