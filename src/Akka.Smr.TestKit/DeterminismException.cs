namespace Akka.Smr.TestKit;

/// <summary>
/// Thrown when copies of a state machine differ after the same commands. The message gives the likely cause, the remedy and the command
/// after which they differ.
/// </summary>
public sealed class DeterminismException : Exception
{
    internal DeterminismException(string message, int command)
        : base(message) =>
        Command = command;

    /// <summary>The one-based number of the command or query after which the copies differ.</summary>
    public int Command { get; }
}
