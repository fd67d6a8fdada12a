using Akka.Actor;
using Akka.Smr.Aggregates;
using Akka.Smr.Observability;
using Akka.Smr.Product.Simulation.Oracle;
using Akka.Smr.Product.Simulation.Workloads.Lists;

namespace Akka.Smr.Product.Simulation.Workloads.Regions;

/// <summary>
/// Sends pipelined commands to one region, so that decisions build on others that are not committed yet. Some have asynchronous handlers,
/// and some need several entries. Under some seeds, the region starts by replicating commands, and is switched to decisions.
/// </summary>
internal sealed class DecisionWorkload : RegionWorkload
{
    private const string Region = "stock";

    // Commands that are all answered within this time were not retried.
    private static readonly TimeSpan Undisturbed = TimeSpan.FromMilliseconds(100);

    private TimeSpan _roleChangedAt;

    public DecisionWorkload(IRun run)
        : base(run, listsPerPart: 4, new Part(Region, IsRegion: true)) => Project(Region);

    protected override bool BootstrapsWithCommands => Run.Choose("stock starts with commands", false, false, true);

    public override void Start(Host host)
    {
        host.System.EventStream.Subscribe(host.System.ActorOf(Props.Create<RoleListener>(this)), typeof(SmrRoleChanged));
        base.Start(host);
    }

    protected override string GroupSettings(Host host) => $"""
        max-command-bytes = {PerNode(host, "command bytes", 4000, 8000)}
        command-async-timeout = {PerNode(host, "handler timeout", 40, 500)} ms
        raft.max-append-entries = {PerNode(host, "append entries", 1, 2, 256)}
        """;

    protected override Task Operate(Host host, ListId list) =>
        BootstrapsWithCommands && Random.Chance(0.02) ? host.Smr.Region(Region).ReplicateDecisions()
        : Random.Chance(0.3) ? Pipeline(host, list)
        : base.Operate(host, list);

    private async Task Pipeline(Host host, ListId list)
    {
        var (start, starts, sent) = (Clients.Now, host.Starts, new List<Task<Attempt>>());
        for (var count = 3 + Random.Next(5); count > 0 && host.IsRunning && host.Starts == starts; count--)
        {
            var append = Clients.NextAppend(list) with { Padding = Random.Chance(0.15) ? 9000 : 0 };
            object command = Random.Chance(0.15) ? new AppendSlowly(append, Random.Next(60)) : append;
            var operation = new Operation("pipelined command", [ClientPool.StepOf(list, append)]);
            sent.Add(Clients.Send(host, operation, _ => Ask(host, list, command)));
            if (Random.Chance(0.2))
                Clients.Watch(SendTwice(host, list));
            await Clients.Stagger();
        }

        var done = Array.FindAll(await Task.WhenAll(sent), static attempt => attempt.Answer.IsDone);
        var lengths = Array.ConvertAll(done, static attempt => attempt.Answer.Lists[0]!.Length);
        if (Clients.Now - start < Undisturbed && _roleChangedAt < start - Undisturbed && !lengths.SequenceEqual(lengths.Order()))
            Run.Fail(Violations.Order, string.Join('\n', done.Select(static attempt => attempt.Operation)));
    }

    /// <summary>Sends commands whose decisions their session voids: a duplicate, or a number of a session that does not exist.</summary>
    private Task<Attempt[]> SendTwice(Host host, ListId list)
    {
        var append = Clients.NextAppend(list);
        var command = new SmrCommand(append, $"twice-{append.Values[0]}", 1 + Random.Next(2));
        var operation = new Operation($"duplicated command {command.Sequence}", [ClientPool.StepOf(list, append)]);
        return Task.WhenAll(new[] { host, Run.Pick(Random) }.OfType<Host>()
            .Select(node => Clients.Send(node, operation, through => Ask(through, list, command))));
    }

    private sealed class RoleListener(DecisionWorkload workload) : UntypedActor
    {
        protected override void OnReceive(object message) => workload._roleChangedAt = workload.Clients.Now;
    }
}
