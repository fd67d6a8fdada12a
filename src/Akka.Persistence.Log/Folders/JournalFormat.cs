namespace Akka.Persistence.Log.Folders;

/// <summary>The ways in which a folder can store its events.</summary>
internal enum JournalFormat
{
    /// <summary>Segment files, since version 1.1.0.</summary>
    Segments,

    /// <summary>A SQLite database, which version 1.0.0 can read too.</summary>
    Sqlite,
}
