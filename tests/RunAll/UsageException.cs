namespace RunAll;

/// <summary>A mistake in the command line. The message names the remedy.</summary>
internal sealed class UsageException(string message) : Exception(message);
