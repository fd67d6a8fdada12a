namespace Akka.Smr.Storage.Journal;

/// <summary>Reads the details that Akka.Persistence.Log puts in the <see cref="Exception.Data"/> of its failures.</summary>
internal static class JournalLoss
{
    public const string EndUncertainKey = "Akka.Persistence.Log.EndUncertain";
    public const string CorruptEventKey = "Akka.Persistence.Log.CorruptEvent";
    private const string MalformedKey = "Akka.Persistence.Log.Malformed";

    /// <summary>True if unknown events are lost. The persistence id is unusable until <see cref="EmbeddedFolder.StartAfresh"/>.</summary>
    public static bool IsEndUncertain(Exception failure) => Find(failure, EndUncertainKey) is true;

    /// <summary>Returns the sequence number of the corrupt event that has failed a replay, or null after any other failure.</summary>
    public static long? CorruptEventOf(Exception failure) => Find(failure, CorruptEventKey) as long?;

    /// <summary>True if the structure of the journal is corrupt, so that it cannot store a repair.</summary>
    public static bool IsMalformed(Exception failure) => Find(failure, MalformedKey) is true;

    private static object? Find(Exception failure, string key) =>
        StoreFailures.Find(failure, cause => cause.Data[key] is not null)?.Data[key];
}
