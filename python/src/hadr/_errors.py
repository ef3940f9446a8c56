"""One exception for each exit code that means an error."""


class Error(Exception):
    """A call failed. If the command failed, the message is the command's."""


class FileError(Error):
    """A file cannot be read or written, or a work directory is incomplete."""


class UsageError(Error):
    """An argument is invalid."""


class ScenarioError(Error):
    """The scenario or an incident log has errors, or a trial exceeded a limit."""


class UnstableError(Error):
    """A trial did not stabilize, or stalled without a primary, so the figures cannot be trusted."""
