namespace Akka.Smr.Hosting.Dashboard;

/// <summary>The limits of a kind of route. Each node counts its running requests separately.</summary>
/// <param name="Name">The name of such requests, in the plural.</param>
/// <param name="MaxRunning">The number of them that one node serves at once.</param>
/// <param name="MaxBodyBytes">The size of one request's body.</param>
internal sealed record RouteLimit(string Name, int MaxRunning, int MaxBodyBytes = 1 << 20)
{
    /// <summary>Requests that end within their timeout.</summary>
    public static RouteLimit Ordinary { get; } = new("administrative requests", 4096);

    /// <summary>Requests with records, keys or a recovery plan. The size is below Kestrel's default of 30,000,000 bytes.</summary>
    public static RouteLimit Uploads { get; } = new("uploads", 64, 28 << 20);

    public static RouteLimit Backups { get; } = new("backups", 32);

    public static RouteLimit Rebuilds { get; } = new("rebuilds", 32);

    /// <summary>Readers of events and of topics.</summary>
    public static RouteLimit Streams { get; } = new("streams", 256);
}
