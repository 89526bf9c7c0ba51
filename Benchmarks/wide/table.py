"""Prints the rows as they come, with the versions side by side, and then the worst of them."""

from timing import Cost
from versions import Version

NAME_WIDTH = 62
CELL_WIDTH = 8
WORST_ROWS = 25

Costs = list[Cost | None]


def number(value: float | None) -> str:
    if value is None:
        return "-"
    return f"{value:,.0f}" if value >= 100 else f"{value:.1f}" if value >= 1 else f"{value:.2f}"


def line(name: str, groups: list[list[str]], width: int = CELL_WIDTH) -> None:
    cells = " |".join("".join(f" {cell:>{width - 1}}" for cell in group) for group in groups)
    print(f"{name:<{NAME_WIDTH}}{cells}", flush=True)


def ratio(costs: Costs) -> float | None:
    """How many times as much client and agent take at the last size as at the first."""
    return costs[-1].ms / costs[0].ms if costs[0] and costs[-1] and costs[0].ms else None


def cells(costs: Costs) -> list[str]:
    clients = [cost and cost.client for cost in costs]
    agents = [cost and cost.agent for cost in costs]
    times = [usage and usage.ms for usage in clients + agents]
    peaks = [usage and usage.mib for usage in (clients[-1], agents[-1])]
    return [number(value) for value in (*times, ratio(costs), *peaks)]


class Table:
    """A row has the costs of all sizes for the first version, and then those for the next."""

    def __init__(self, versions: list[Version], sizes: list[int]):
        self.versions, self.sizes = versions, sizes
        self.rows: list[tuple[str, list[Costs]]] = []

    def head(self, title: str) -> None:
        count, sizes = len(self.sizes), [f"{size:,}" for size in self.sizes]
        titles = (
            ["client"] * count + ["agent"] * count + ["", "client", "agent"],
            ["ms"] * 2 * count + ["ratio", "MiB", "MiB"],
            sizes * 2 + ["", sizes[-1], sizes[-1]],
        )
        print()
        line(f"## {title}", [[str(one)] for one in self.versions], CELL_WIDTH * (2 * count + 3))
        for words in titles:
            line("", [words] * len(self.versions))

    def add(self, name: str, costs: Costs) -> None:
        count = len(self.sizes)
        groups = [costs[first : first + count] for first in range(0, len(costs), count)]
        self.rows.append((name, groups))
        line(name, [cells(group) for group in groups])

    def worst(self) -> None:
        """By the figures of the last version."""
        measured = [(name, groups) for name, groups in self.rows if ratio(groups[-1])]
        for title, key in (("worst ratios", ratio), ("longest times", lambda costs: costs[-1].ms)):
            self.head(f"the {title} of {self.versions[-1]}")
            measured.sort(key=lambda row, key=key: key(row[1][-1]), reverse=True)
            for name, groups in measured[:WORST_ROWS]:
                line(name, [cells(group) for group in groups])
