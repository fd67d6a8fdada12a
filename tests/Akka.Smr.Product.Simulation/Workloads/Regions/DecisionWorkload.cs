using Akka.Smr.Product.Simulation.Oracle;
using Akka.Smr.Product.Simulation.Workloads.Lists;

namespace Akka.Smr.Product.Simulation.Workloads.Regions;

/// <summary>
/// Sends pipelined commands to one region, so that decisions build on others that are not committed yet. Some have asynchronous handlers,
/// and some need several entries. Under some seeds, the handlers of timers and effect results throw.
/// </summary>
internal sealed class DecisionWorkload : RegionWorkload
{
    private const string Region = "stock";

    public DecisionWorkload(IRun run)
        : base(run, listsPerPart: 4, new Part(Region, IsRegion: true))
    {
        Project(Region);
        Clients.MaySendNotices(Region);
    }

    protected override FailingFollowUps? Failures =>
        Run.Choose("stock has failing follow-ups", false, false, true) ? field ??= new(Clients, Region) : null;

    protected override void FinishScheduledWork()
    {
        if (Failures is not { } failures)
            return;

        // The last follow-up starts within five seconds, and is retried for a minute. One that was cancelled is never tried again.
        var end = Clients.Now + TimeSpan.FromSeconds(70);
        Run.World.RunFor(TimeSpan.FromSeconds(6));
        while (failures.IsRetrying && Clients.Now < end)
            Run.World.RunFor(TimeSpan.FromSeconds(1));
        Run.World.RunFor(TimeSpan.FromSeconds(1));
        if (!Await(failures.RetrySetAside(Server)))
            Run.Fail(Violations.Unavailable, "The work that is set aside cannot be listed.");
    }

    protected override string GroupSettings(Host host) => $"""
        max-command-bytes = {PerNode(host, "command bytes", 4000, 8000)}
        command-async-timeout = {PerNode(host, "handler timeout", 40, 500)} ms
        raft.max-append-entries = {PerNode(host, "append entries", 1, 2, 256)}
        raft.max-applying-entries = {PerNode(host, "applying entries", 1, 1, 8192)}
        raft.snapshot-after-entries = {PerNode(host, "snapshots", 15, 40, 200)}
        """;

    protected override Task Operate(Host host, ListId list) =>
        Random.Chance(0.2) ? Pipeline(host, list)
        : Random.Chance(0.08) ? InPlaceOf(ticks: 2, Compete(list))
        : Random.Chance(0.06) ? InPlaceOf(ticks: 2, SendOutOfOrder(host, list))
        : base.Operate(host, list);

    private async Task Pipeline(Host host, ListId list)
    {
        var starts = host.Starts;
        for (var count = 3 + Random.Next(5); count > 0 && host.IsRunning && host.Starts == starts; count--)
        {
            var append = Clients.NextAppend(list) with { Padding = NextPadding() };
            object command = Random.Chance(0.15) ? new AppendSlowly(append, Random.Next(60)) : append;
            var operation = ClientPool.CommandOf("pipelined command", list, append);
            Clients.Watch(Clients.Send(host, operation, _ => Ask(host, list, command)));
            if (Random.Chance(0.2))
                Clients.Watch(SendTwice(host, list));
            await Clients.Stagger();
        }
    }

    /// <summary>Runs clients that write again when they are answered, while the others' decisions are not applied yet.</summary>
    private async Task Compete(ListId list)
    {
        for (var clients = 3; clients > 0; clients--)
        {
            Clients.Watch(WriteRepeatedly());
            await Clients.Stagger();
        }

        async Task WriteRepeatedly()
        {
            for (var count = 3; count > 0 && !Clients.IsStopped && Run.Pick(Random) is { } host; count--)
                await Write(host, list, new Append(list.Name, [Clients.NextValue()]) { Padding = NextPadding() });
        }
    }

    private int NextPadding() => Random.Chance(Run.Choose("stock share of large events", 0.03, 0.03, 0.4)) ? 9000 : 0;

    /// <summary>Lets a much higher number of a session overtake a command. The leader decides that command before it is stale.</summary>
    private async Task SendOutOfOrder(Host host, ListId list)
    {
        var session = $"gaps-{Clients.NextValue()}";
        if ((await Send(1)).Answer.IsDone && !Clients.IsStopped)
            await Task.WhenAll(Send(5000), Send(2), Write(host, list, Clients.NextAppend(list)));

        Task<Attempt> Send(int sequence)
        {
            var append = new Append(list.Name, [Clients.NextValue()]);
            var operation = ClientPool.CommandOf($"command {sequence} of {session}", list, append);
            return Clients.Send(host, operation, _ => Ask(host, list, new SmrCommand(append, session, sequence)));
        }
    }

    /// <summary>Sends commands whose decisions their session voids: a duplicate, or a number of a session that does not exist.</summary>
    private Task<Attempt[]> SendTwice(Host host, ListId list)
    {
        var append = Clients.NextAppend(list);
        var command = new SmrCommand(append, $"twice-{append.Values[0]}", 1 + Random.Next(2));
        var operation = ClientPool.CommandOf($"duplicated command {command.Sequence}", list, append);
        return Task.WhenAll(new[] { host, Run.Pick(Random) }.OfType<Host>()
            .Select(node => Clients.Send(node, operation, async through => Answers.InSession(await Ask(through, list, command)))));
    }
}
