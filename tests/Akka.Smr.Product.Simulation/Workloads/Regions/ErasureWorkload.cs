using Akka.Persistence.Query;
using Akka.Smr.Aggregates.History;
using Akka.Smr.Product.Simulation.Oracle;
using Akka.Smr.Product.Simulation.Workloads.Lists;
using Akka.Streams;
using Akka.Streams.Dsl;

namespace Akka.Smr.Product.Simulation.Workloads.Regions;

/// <summary>Projects a region's history, and erases and purges aggregates that hold a secret number.</summary>
internal sealed class ErasureWorkload : PersonWorkload
{
    private const string Journal = "history";

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    private TimeSpan _erasesAt;

    public ErasureWorkload(IRun run)
        : base(run, new Part("people", IsRegion: true), new Part(Journal)) =>
        Projections.Add(new Projection(Clients, "the history", Events) { Covers = list => Lists.Contains(list) });

    public override string Settings(Host host) => $"""
        {base.Settings(host)}
        akka.smr.regions.{Region}.history = {Journal}
        akka.smr.groups.{Journal}.tables.overlay-bytes = {PerNode(host, "overlay", 4096, 1 << 20)}
        """;

    public override void Start(Host host)
    {
        // The archiver's first stream would otherwise block the simulation while the materializer starts.
        host.System.Materializer();
        base.Start(host);
    }

    /// <summary>Follows the runbook after a fork without a common cut. The history then differs from the earlier aggregates.</summary>
    public override void Forked(Fork fork)
    {
        base.Forked(fork);
        if (fork.Kind != ForkKind.Recovery && fork.Damaged.Count == 0)
            return;
        ReplaceLists();
        Finish("SkipLostEvents", async () => await Server.Smr.History(Region).SkipLostEvents() is not null);
    }

    protected override Task Operate(Host host, ListId list)
    {
        if (Clients.Now < _erasesAt || !Random.Chance(0.1))
            return base.Operate(host, list);
        _erasesAt = Clients.Now + Interval;
        return Try(() => EraseAndPurge(host));
    }

    protected override void Check(IReadOnlyDictionary<ListId, int[]> final) => Finish("Purge", () => EraseAndPurge(Server));

    /// <summary>Returns true if a purge was complete, and was checked.</summary>
    private async Task<bool> EraseAndPurge(Host host)
    {
        var start = Clients.Now;
        var history = host.Smr.History(Region);
        if (await AddPerson(host) is not { } person)
            return false;
        await new Runtime.Timers.TaskClock(host.System).Delay(TimeSpan.FromMilliseconds(Clients.IsStopped ? 0 : Random.Next(4000)));
        await history.Erase(person.List.Name);
        return await CheckPurge(host, person, await history.Purge(), start);
    }

    private Source<ReadEvent, NotUsed> Events(Host host, object? last, bool acceptsTrimmed) =>
        host.Smr.History(Region).ReadJournal.AllEvents(((EventEnvelope?)last)?.Offset ?? Offset.NoOffset()).Select(read => new ReadEvent(
            ListOf(read.PersistenceId.Split('|')[1]), (read.Event as Appended)?.Value ?? 0, $"{((Sequence)read.Offset).Value}", read));
}
