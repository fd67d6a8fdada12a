namespace Akka.Smr.Aggregates.Hosting.Endpoints;

/// <summary>See <see cref="TransactionReport"/>.</summary>
internal sealed record TransactionsView(
    int Locks, int Commits, IReadOnlyList<int> StaleShards, IReadOnlyList<int> UnreachableShards, OpenTransactionView[] Open)
{
    public static TransactionsView Of(TransactionReport report) =>
        new(report.Locks, report.Commits, report.StaleShards, report.UnreachableShards, [.. report.Open.Select(OpenTransactionView.Of)]);
}

/// <summary>See <see cref="OpenTransaction"/>.</summary>
internal sealed record OpenTransactionView(
    string Id, string Phase, string Aggregate, int Shard, string HomeRegion, string HomeId, long AgeMs, int Steps)
{
    public static OpenTransactionView Of(OpenTransaction open) => new(
        open.Id,
        open.Phase == TransactionPhase.Locked ? "locked" : "committed",
        open.AggregateId,
        open.Shard,
        open.HomeRegion,
        open.HomeId,
        (long)open.Age.TotalMilliseconds,
        open.Steps);
}
