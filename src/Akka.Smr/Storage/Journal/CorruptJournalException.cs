namespace Akka.Smr.Storage.Journal;

/// <summary>The journal's content differs from what was written. The message describes the corruption and its location.</summary>
internal sealed class CorruptJournalException(string message) : Exception(message)
{
    /// <summary>True if the data is intact, but another replica has written it. Only an operator can tell which one is right.</summary>
    public bool HasOtherWriter { get; private init; }

    public static CorruptJournalException OfOtherWriter(string message) => new(message) { HasOtherWriter = true };
}
