namespace KeyValue.Options;

/// <summary>A node's command-line options.</summary>
internal sealed record NodeOptions
{
    /// <summary>The member's name.</summary>
    public required string Node { get; init; }

    /// <summary>The address of the HTTP API, for clients.</summary>
    public required HostPort Http { get; init; }

    /// <summary>The address of Akka.Remote, for the other nodes.</summary>
    public required HostPort Akka { get; init; }

    /// <summary>The folder for the journal and the snapshots.</summary>
    public required string Data { get; init; }

    /// <summary>The members that bootstrap the group, or through which a joining node finds it.</summary>
    public required IReadOnlyList<Peer> Peers { get; init; }

    /// <summary>True if a node with empty storage waits to be added to an existing group, instead of bootstrapping a new one.</summary>
    public bool Joins { get; init; }

    /// <summary>The connection string of a PostgreSQL database to use instead of <see cref="Data"/>, or null.</summary>
    public string? Postgres { get; init; }

    /// <summary>True to use Akka.Persistence.Sql with SQLite files in <see cref="Data"/>, instead of the embedded journal.</summary>
    public bool UsesSqlite { get; init; }

    /// <summary>A HOCON file that overrides the example's own configuration, or null.</summary>
    public string? ConfigFile { get; init; }

    /// <summary>The group settings given on the command line, as HOCON keys relative to the group's section, with their values.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Tuning { get; init; } = [];

    /// <summary>The maximum size of a serialized command, in bytes.</summary>
    public int MaxCommandBytes { get; init; } = (1 << 20) + (64 << 10);

    /// <summary>True if faults can be injected through HTTP.</summary>
    public bool TestHooks { get; init; }

    /// <summary>True if the tests' state machine with tables and events replaces the store's.</summary>
    public bool TestTables { get; init; }

    /// <summary>
    /// True if the node shuts down when its standard input closes, so that the launcher's nodes do not outlive the launcher.
    /// </summary>
    public bool StopsAtEndOfInput { get; init; }
}

/// <summary>A member of the group.</summary>
/// <param name="Name">The member's name.</param>
/// <param name="Akka">The address of its actor system.</param>
/// <param name="Traits">The text that follows the address in <c>akka.smr.groups.NAME.members</c>, such as "witness". Usually empty.</param>
internal sealed record Peer(string Name, HostPort Akka, string Traits = "");
