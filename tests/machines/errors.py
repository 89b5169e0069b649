"""The two ways in which the drill can end early."""


class Failure(Exception):
    """Lectern or its manual didn't do what the drill expects."""


class Unprepared(Exception):
    """This host can't run the drill, for example because a tool is missing."""


def expect(condition: bool, problem: str) -> None:
    if not condition:
        raise Failure(problem)
