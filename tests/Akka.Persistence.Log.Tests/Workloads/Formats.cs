using Akka.Persistence.Log.Folders;

namespace Akka.Persistence.Log.Tests.Workloads;

/// <summary>The journal options that tests run with.</summary>
internal static class Formats
{
    public static JournalOptions Sqlite { get; } = new() { Format = JournalFormat.Sqlite };

    /// <summary>Segments of a few writes each, so that short workloads create, compact, reuse and delete them.</summary>
    public static JournalOptions SmallSegments { get; } = new() { SegmentBytes = 4096 };

    public static JournalOptions Migrate { get; } = SmallSegments with { Migrates = true };

    public static JournalOptions Named(string name) => name switch
    {
        "sqlite" => Sqlite,
        "segments" => SmallSegments,
        "migrate" => Migrate,
        _ => throw new ArgumentException($"There is no format called {name}.", nameof(name)),
    };
}
