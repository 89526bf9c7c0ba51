"""What the rig raises. `wait` looks again after NotYet and Wrong; anywhere else they end a test."""

# The exit status with which a scenario asks the runner for its one retry (EX_TEMPFAIL).
TIMED_OUT = 75


class NotYet(Exception):
    """Something is late. A condition raises it in place of returning False, to say what it saw."""


class NoAnswer(NotYet):
    """A server did not answer."""


class NotSent(NoAnswer):
    """No agent received the request, so nothing was done."""


class Wrong(Exception):
    """Something may be so for a moment. If it stays so, a busy machine is no excuse."""


class Refused(Wrong):
    """A program or server has answered with an error that the test did not expect."""

    def __init__(self, what: str, status: int | str, text: str = ""):
        super().__init__(f"{what}: status {status}\n{text}".rstrip())
        # An exit status, a status of HTTP, or a response code of DNS.
        self.status = status


class Broken(Exception):
    """A program has crashed or failed inside, or the test has called it with wrong words."""


class WaitTimedOut(TimeoutError):
    """What a test waited for did not happen in time, and nothing else went wrong."""
