using Akka.Actor;
using Akka.Persistence.Query;
using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.History;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Product.Simulation.Oracle;
using Akka.Smr.Product.Simulation.Workloads.Lists;
using Akka.Streams;
using Akka.Streams.Dsl;

namespace Akka.Smr.Product.Simulation.Workloads.Regions;

/// <summary>Projects a region's history, and erases and purges aggregates that hold a secret number.</summary>
internal sealed class ErasureWorkload : RegionWorkload
{
    private const string Region = "people";
    private const string Journal = "history";
    private const int FirstSecret = 1_987_650_000;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    private TimeSpan _erasesAt;

    public ErasureWorkload(IRun run)
        : base(run, listsPerPart: 3, new Part(Region, IsRegion: true), new Part(Journal)) =>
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

    private void Finish(string name, Func<Task<bool>> call)
    {
        if (Eventually(() => Await(Try(call)) ? null : (Violations.Unavailable, $"{name} does not complete.")) is var (check, detail))
            Run.Fail(check, detail);
    }

    private async Task<bool> Try(Func<Task<bool>> call)
    {
        try
        {
            return await call();
        }
        catch (AkkaException failure)
        {
            Run.Note($"The history answers: {failure.Message}");
            return false;
        }
    }

    /// <summary>Returns true if a purge was complete, and was checked.</summary>
    private async Task<bool> EraseAndPurge(Host host)
    {
        var (number, start, history) = (Clients.NextValue(), Clients.Now, host.Smr.History(Region));
        var (person, secret) = (new ListId(Region, $"person-{number}"), FirstSecret + number);

        // The secret gets into the state, an event, a session's reply, a key's reply and a key's refusal.
        object[] commands =
        [
            new SmrCommand(new Append(person.Name, [secret]), person.Name, 1),
            new SmrKeyedCommand(new Append(person.Name, [1], AppendKind.MayRefuse), "refused"),
            new SmrKeyedCommand(new Append(person.Name, [2]), "done"),
        ];
        foreach (var command in commands)
        {
            if (!(await Ask(host, person, command)).IsFinal)
                return false;
        }

        if (!Clients.HasForkedSince(start) && CopiesOf(secret).Count == 0)
            Run.Fail(Violations.Vacuous, $"The search does not find {secret} before its erasure.");
        await new Runtime.Timers.TaskClock(host.System).Delay(TimeSpan.FromMilliseconds(Clients.IsStopped ? 0 : Random.Next(4000)));
        await history.Erase(person.Name);
        var report = await history.Purge();
        Run.Note($"The purge of {secret} through {host} leaves [{string.Join(' ', report.Remaining)}].");
        if (!report.IsComplete)
            return false;
        var found = CopiesOf(secret).FindAll(RunsReplica);
        if (found.Count > 0 && report.OutOfReach.Any(static sentence => sentence.Contains("have moved", StringComparison.Ordinal)))
        {
            if ((await host.Smr.Region(Region).Plan()).Value is not { } plan)
                return false;
            found.RemoveAll(copy => copy.Host.Site == host.Site && HasMovedAway(copy, plan));
        }

        var copies = found.ConvertAll(static copy => $"{copy.File} on {copy.Host}");
        foreach (var request in commands.Append(new ReadList(person.Name)))
        {
            if (await Ask(host, person, request) is { Lists: [{ } values] } && values.Contains(secret))
                copies.Add($"the reply to {request}");
        }

        if (Clients.HasForkedSince(start))
            return false;
        Run.Count("purge checked");
        if (copies.Count > 0)
            Run.Fail(Violations.Erasure, $"After a complete purge, {secret} is in {string.Join(", ", copies)}.");
        return true;
    }

    // The report names former members as out of its reach.
    private static bool RunsReplica((Host Host, string File) copy) => copy.Host.IsRunning
        && copy.Host.Smr.Groups.Any(group => group.HasReplica && copy.File.Contains(group.Name, StringComparison.Ordinal));

    // A removed replica runs until its node has read the plan.
    private static bool HasMovedAway((Host Host, string File) copy, RegionPlan plan) => plan.Groups.Any(shard =>
        copy.File.Contains($"{Region}.{shard.Number}", StringComparison.Ordinal)
        && (shard.Leaving == copy.Host.Name || shard.HasLeft(copy.Host.Name)));

    private List<(Host Host, string File)> CopiesOf(int secret) =>
        [.. from host in Run.Hosts from file in DiskSearch.Find(host.Node.Disk, $"{secret}") select (host, file)];

    private Source<ReadEvent, NotUsed> Events(Host host, object? last, bool acceptsTrimmed) =>
        host.Smr.History(Region).ReadJournal.AllEvents(((EventEnvelope?)last)?.Offset ?? Offset.NoOffset()).Select(read => new ReadEvent(
            ListOf(read.PersistenceId.Split('|')[1]), (read.Event as Appended)?.Value ?? 0, $"{((Sequence)read.Offset).Value}", read));
}
