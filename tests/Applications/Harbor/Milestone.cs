namespace Released;

/// <summary>A point that each round of <see cref="BookingLoad"/> passes. It is a file, so that the processes of all nodes see it.</summary>
internal sealed class Milestone(string name)
{
    public static Milestone Begun { get; } = new("begun");

    public static Milestone Repaired { get; } = new("repaired");

    public static Milestone Purged { get; } = new("purged");

    public static Milestone AuditMayEnd { get; } = new("audit-may-end");

    public static Milestone BilledByAggregate { get; } = new("billed-by-aggregate");

    public static Milestone BilledByActor { get; } = new("billed-by-actor");

    public void Reach(int round) => File.WriteAllText(PathOf(round), "");

    public bool IsReached(int round) => File.Exists(PathOf(round));

    public async Task WaitFor(int round, CancellationToken cancellationToken)
    {
        while (!IsReached(round))
            await Task.Delay(100, cancellationToken); // The polling interval.
    }

    private string PathOf(int round) => $"client/{name}-{round}";
}
