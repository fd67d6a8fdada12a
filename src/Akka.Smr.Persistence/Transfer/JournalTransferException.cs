namespace Akka.Smr.Persistence;

/// <summary>An import or export cannot continue. The message names the cause and the remedy. The call can be repeated afterwards.</summary>
public sealed class JournalTransferException : Akka.Actor.AkkaException
{
    /// <summary>Creates the exception.</summary>
    /// <param name="message">The cause and the remedy.</param>
    public JournalTransferException(string message)
        : base(message)
    {
    }
}
