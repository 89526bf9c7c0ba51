"""What scenarios have to print beside ending with 0: one that did too little finds no fault."""

import json
import re
from collections.abc import Callable

Expectation = Callable[[str], None]


def says(*texts: str, never: tuple[str, ...] = ()) -> Expectation:
    def check(output: str) -> None:
        for text in texts:
            assert text in output, f"it does not say {text!r}"
        for text in never:
            assert text not in output, f"it says {text!r}"

    return check


def counts(key: str, wanted: int) -> Expectation:
    """The output is JSON, with this number, or a list of this length, under the key."""

    def check(output: str) -> None:
        value = json.loads(output)[key]
        found = len(value) if isinstance(value, list) else value
        assert found == wanted, f"{key}: {found}, and not {wanted}"

    return check


def clients_were_served(output: str) -> None:
    figures = json.loads(output)
    assert figures["findings"] == [], "it has findings"
    assert figures["operations"]["done"] >= 10 * figures["rounds"], "too few operations were done"
    assert figures["reads"]["done"] >= figures["rounds"], "too few reads were done"


def taken_and_refused(kind: str) -> Expectation:
    def check(output: str) -> None:
        inputs = json.loads(output)[kind]
        assert inputs["taken"] >= 20, "too few inputs were taken"
        assert inputs["refused"] >= 100, "too few inputs were refused"

    return check


def peers_agree(queries: int) -> Expectation:
    return says(f"{queries} queries", "knot: ", "nsd: ", "bind: ", never=("DIFFERENCES",))


def answers_validate(output: str) -> None:
    says("3000 queries, ", never=("NOT HOLD",))(output)
    numbers = [int(word) for word in re.split("[, ]", output) if word.isdigit()]
    assert numbers[1] > 2000 and numbers[2] > 500, "too few answers were validated"
