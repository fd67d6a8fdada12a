namespace Akka.Smr.Storage.Journal;

/// <summary>The journal's content differs from what was written. The message describes the corruption and its location.</summary>
internal sealed class CorruptJournalException(string message) : Exception(message);
