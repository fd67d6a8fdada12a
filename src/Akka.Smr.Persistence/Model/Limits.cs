namespace Akka.Smr.Persistence.Model;

/// <summary>The sizes that do not depend on a node's settings, so that every node can read what any other has stored.</summary>
internal static class Limits
{
    /// <summary>The smallest <c>max-command-bytes</c> with which a node can use the journal.</summary>
    public const int MessageBytes = 64 << 10;

    /// <summary>The maximum size of a row, of a blob's part, and of a command that is not staged.</summary>
    public const int RowBytes = 60 << 10;

    /// <summary>The maximum size of an event's row without its payload.</summary>
    public const int MetadataBytes = 32 << 10;

    /// <summary>The maximum size of a persistence id, tag or manifest, in UTF-8.</summary>
    public const int NameBytes = 2 << 10;
}
