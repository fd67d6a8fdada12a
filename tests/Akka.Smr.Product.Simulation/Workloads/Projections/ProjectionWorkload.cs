using Akka.Actor;
using Akka.Smr.Aggregates.History;
using Akka.Smr.Product.Simulation.Oracle;
using Akka.Smr.Product.Simulation.Workloads.Regions;
using Akka.Streams;

namespace Akka.Smr.Product.Simulation.Workloads.Projections;

/// <summary>
/// Projects two regions that share transactions: both together from their feeds, and one also from its history. Each table must end with
/// exactly the values of the lists, in an order that a rebuild repeats, and must have a transaction's values when a wait for them returns.
/// </summary>
internal sealed class ProjectionWorkload : TransactionWorkload
{
    private const string FromFeeds = "carts";
    private const string FromHistory = "invoices";
    private const string Journal = "books";

    private readonly Dictionary<string, ProjectedRegion> _projected;

    public ProjectionWorkload(IRun run)
        : base(run, FromFeeds, FromHistory, new Part(Journal)) =>
        _projected = new()
        {
            [FromFeeds] = new(Clients, [FromFeeds, FromHistory]),
            [FromHistory] = new(Clients, [FromHistory], $"the history of the region {FromHistory} in the journal {Journal}"),
        };

    private SubscribedRegions Subscribed => field ??= new SubscribedRegions(Clients, FromFeeds, FromHistory);

    public override string Settings(Host host) => $"""
        {base.Settings(host)}
        akka.smr.regions.{FromHistory}.history = {Journal}
        akka.smr.groups.{Journal}.tables.overlay-bytes = {PerNode(host, "overlay", 4096, 1 << 20)}
        """;

    public override void Start(Host host)
    {
        // The first stream would otherwise block the simulation while the materializer starts.
        host.System.Materializer();
        base.Start(host);
        Subscribed.Start(host);
        foreach (var projected in host.IsClone ? [] : _projected.Values.ToList())
            projected.Deploy(host);
    }

    /// <summary>Follows the runbook after a fork without a common cut. The history then differs from the earlier aggregates.</summary>
    public override void Forked(Fork fork)
    {
        base.Forked(fork);
        if (fork.Kind != ForkKind.Recovery && fork.Damaged.Count == 0)
            return;
        ReplaceLists();
        if (Eventually(() => Await(SkipLostEvents()) is { } failure ? (Violations.Unavailable, failure) : null) is var (check, detail))
            Run.Fail(check, detail);
    }

    protected override Task Operate(Host host, ListId list)
    {
        _projected[list.Part].Operate(host);
        Subscribed.Operate(host);
        return base.Operate(host, list);
    }

    protected override async Task OnCommitted(Attempt attempt)
    {
        await Clients.Delay(TimeSpan.FromTicks(1));
        var step = Random.Pick(attempt.Operation.Steps);
        if (step.Values.Length > 0 && Run.Pick(Random) is { } host)
        {
            // A retry gets the reply of the first attempt, which a fork may have preceded.
            var sentAt = attempt.Operation.Attempts[0].SentAt;
            await _projected[Random.Pick([FromFeeds, step.List.Part])]
                .ReadOwnWrite(host, step.List, step.Values, sentAt, () => Lists.Contains(step.List));
        }
    }

    protected override (string Check, string Detail)? Unsettled(IReadOnlyDictionary<ListId, int[]> final) =>
        base.Unsettled(final) ?? Problem(
            Violations.Reader,
            [
                _projected[FromFeeds].Difference(final.Where(list => list.Key.Part == FromFeeds || Lists.Contains(list.Key))),
                _projected[FromHistory].Difference(final.Where(list => list.Key.Part == FromHistory && Lists.Contains(list.Key))),
                Subscribed.Difference(final),
            ])
        ?? Problem(Violations.Reader, [.. _projected.Values.Select(static one => one.BeginLastRebuild() ? "It is rebuilt." : null)]);

    protected override void Check(IReadOnlyDictionary<ListId, int[]> final)
    {
        base.Check(final);
        foreach (var projected in _projected.Values.ToList())
            projected.CheckOrder();
    }

    private async Task<string?> SkipLostEvents()
    {
        try
        {
            await Server.Smr.History(FromHistory).SkipLostEvents();
            return null;
        }
        catch (AkkaException failure)
        {
            return $"SkipLostEvents does not complete: {failure.Message}";
        }
    }
}
