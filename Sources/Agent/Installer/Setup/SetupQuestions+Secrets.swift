import Control
import Glibc

extension SetupQuestions {
    /// Asks as `ask` does, but the terminal does not show the answer.
    func askSecret<Value>(_ question: String, _ read: (String) throws(ControlError) -> Value) throws
        -> Value
    {
        var mode = termios()
        let isTerminal = tcgetattr(STDIN_FILENO, &mode) == 0
        var silent = mode
        silent.c_lflag = mode.c_lflag & ~tcflag_t(ECHO) | tcflag_t(ECHONL)
        guard isTerminal else { return try ask(question, "", read) }
        // Not every shell turns the echo on again after Ctrl-C.
        let former = signal(SIGINT) { number in
            var mode = termios()
            tcgetattr(STDIN_FILENO, &mode)
            mode.c_lflag = mode.c_lflag & ~tcflag_t(ECHONL) | tcflag_t(ECHO)
            tcsetattr(STDIN_FILENO, TCSAFLUSH, &mode)
            signal(number, SIG_DFL)
            raise(number)
        }
        tcsetattr(STDIN_FILENO, TCSAFLUSH, &silent)
        defer {
            tcsetattr(STDIN_FILENO, TCSAFLUSH, &mode)
            signal(SIGINT, former)
        }
        return try ask(question, "", read)
    }
}
