namespace Akka.Smr.Aggregates.Migration;

/// <summary>Thrown when a persistent actor cannot be migrated because some of its events are missing or unusable.</summary>
public sealed class MissingPastException : Exception
{
    /// <summary>Creates the exception.</summary>
    /// <param name="message">Names the actor and the missing events.</param>
    public MissingPastException(string message)
        : base(message)
    {
    }

    internal MissingPastException(string message, Exception cause)
        : base(message, cause)
    {
    }
}
