using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit.Scenarios.Recovery;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Sites;

/// <summary>Two simulated sites, 80 ms of round trip apart, that run groups of <see cref="Notebook"/>s; and their operator.</summary>
internal sealed class SiteWorld
{
    public const string Notes = "notes";
    public const string Copies = "copies";
    public const string Alone = "akka.smr.site.bootstrap-alone = on";

    public static readonly string[] East = ["e1", "e2", "e3"];
    public static readonly string[] West = ["w1", "w2", "w3"];
    public static readonly TimeSpan Long = TimeSpan.FromMinutes(2);
    public static readonly PromotionOptions Confirmed = new() { OtherSiteIsStopped = true };

    private SiteWorld(SimulatedWorld world, string config, IReadOnlyList<string> groups)
    {
        (World, Groups) = (world, groups);
        foreach (var node in East.Concat(West))
        {
            var own = config.Replace("OWN-SITE", East.Contains(node) ? "east" : "west", StringComparison.Ordinal);
            world.AddNode(node, ConfigurationFactory.ParseString(own).WithFallback(ConfigOf(node)));
        }

        Link.Delay(Latency.Of(TimeSpan.FromMilliseconds(40)));
    }

    public SimulatedWorld World { get; }

    /// <summary>The groups that a node starts.</summary>
    public IReadOnlyList<string> Groups { get; set; }

    /// <summary>The state machine that a node starts.</summary>
    public Props Machine { get; set; } = Props.Create<Notebook>();

    /// <summary>The node that starts as a witness; null for none.</summary>
    public string? Witness { get; set; }

    /// <summary>The attempts to execute an effect, with their nodes. None is answered.</summary>
    public List<(string Node, EffectCall Call)> Calls { get; } = [];

    /// <summary>The links between the sites.</summary>
    public Links Link => World.Network.Across(East, West);

    public SmrClient this[string node, string group = Notes] => Smr.Get(World[node].System).Client(group);

    /// <summary>Runs a script after starting all nodes.</summary>
    public static void Run(ulong seed, Action<SiteWorld> script, string config = "", params string[] groups) => RunStopped(
        seed,
        sites =>
        {
            sites.Start([.. East, .. West]);
            script(sites);
        },
        config,
        groups);

    public static void RunStopped(ulong seed, Action<SiteWorld> script, string config = "", params string[] groups) =>
        SimulatedWorld.Run(seed, world => script(new SiteWorld(world, config, groups.Length > 0 ? groups : [Notes])));

    public static string ListOf(IEnumerable<string> nodes) =>
        $"[{string.Join(", ", nodes.Select(static node => $"\"{node}={SimulatedGroup.AddressOf(node)}\""))}]";

    public SiteClient Site(string node) => Smr.Get(World[node].System).Site;

    public T Await<T>(Task<T> task) => World.RunUntil(task, Long);

    public void Await(Task task) => World.RunUntil(task, Long);

    public void Start(params string[] nodes)
    {
        foreach (var node in nodes)
        {
            var smr = Smr.Get(World[node].Start());
            foreach (var group in Groups)
            {
                var settings = GroupSettings.Create(group, World[node].System.Settings.Config);
                settings = settings with { Members = [.. settings.Members.Select(one => one with { IsWitness = one.Name == Witness })] };
                smr.Start(settings, Machine, Props.Create(() => new SilentWorker(node, Calls)));
            }
        }
    }

    public void Crash(params string[] nodes) => Array.ForEach(nodes, node => World[node].Crash());

    /// <summary>Waits until a primary that does not hear the other site has stored that, so that it can restart alone.</summary>
    public void AwaitStoredSilence(IEnumerable<string> primary) =>
        World.RunUntil(() => primary.All(node => SiteContext.Of(World[node].System).Stored is { IsOtherSiteSilent: true }), Long);

    public void Wipe(params string[] nodes)
    {
        Crash(nodes);
        Array.ForEach(nodes, node => World[node].Disk.Wipe());
    }

    /// <summary>Wipes east, lets it bootstrap its groups while it cannot reach west, and writes the number 9.</summary>
    public void BootstrapEastAgain()
    {
        Wipe(East);
        Array.ForEach(East, node => World[node].Reconfigure(ConfigurationFactory.ParseString(Alone)));
        Link.Partition();
        Start(East);
        Write("e1", 9, 1);
        Link.Heal();
    }

    /// <summary>Begins a switch-over, and cancels it after its first step.</summary>
    public void InterruptSwitchOver(string caller)
    {
        using var cancellation = new CancellationTokenSource();
        _ = Site(caller).SwitchOver(cancellationToken: cancellation.Token);
        AwaitRole([caller], SiteRole.TakingOver);
        cancellation.Cancel();
        AwaitRole((East.Contains(caller) ? West : East).Where(node => World[node].State != NodeState.Down), SiteRole.HandingOver);
    }

    /// <summary>Begins a switch-over, and cancels it once all groups have moved.</summary>
    public void InterruptAfterMoves(string caller) => AwaitCanceled(Site(caller).SwitchOver(new StopAt("taking commands.")));

    public void AwaitCanceled(Task call)
    {
        World.RunUntil(() => call.IsCompleted, Long);
        Assert.True(call.IsCanceled, call.Exception?.Message);
    }

    /// <summary>Writes consecutive numbers, and returns the index of the last.</summary>
    public long Write(string node, int from, int count, int padding = 0, string group = Notes)
    {
        var index = 0L;
        foreach (var number in Enumerable.Range(from, count))
        {
            var note = new Note(number, new string('x', padding));
            index = Until(() => this[node, group].Execute<int>(note, $"note-{number}", 1), static result => result.IsDone).Index;
        }

        return index;
    }

    public int[] Read(string node, ReadConsistency consistency = ReadConsistency.Linearizable, string group = Notes) =>
        Until(() => this[node, group].Query<int[]>(new GetNotes(), consistency), static result => result.IsDone).Value!;

    /// <summary>Waits until the replicas on these nodes have applied exactly these numbers.</summary>
    public void AwaitNotes(IEnumerable<string> nodes, IEnumerable<int> numbers, string group = Notes)
    {
        foreach (var node in nodes)
        {
            Until(() => this[node, group].Status(), static status => status is { IsHealthy: true, AppliedIndex: > 0 });
            Until(
                () => this[node, group].Query<int[]>(new GetNotes(), ReadConsistency.Local),
                result => result.IsDone && result.Value!.SequenceEqual(numbers));
        }
    }

    public void AwaitRole(IEnumerable<string> nodes, SiteRole role) =>
        World.RunUntil(() => nodes.All(node => Site(node).Role == role), Long);

    public SiteStatus AwaitStatus(string node, Predicate<SiteStatus> isRight)
    {
        World.RunUntil(() => Site(node).Role != SiteRole.Starting, Long);
        return Until(
            () => Site(node).Status(), isRight, static status => $"{status}: {string.Join(' ', [.. status.Problems, .. status.Groups])}");
    }

    /// <summary>Waits until the standby has all groups, and lacks nothing.</summary>
    public SiteStatus AwaitCaughtUp(string node) => AwaitStatus(
        node,
        status => status is { Problems: [], LagEntries: 0, CutAt: not null, Lag.TotalSeconds: < 1 } && status.Groups.Count == Groups.Count
            && status.Groups.All(static group => !group.IsCopying));

    /// <summary>Repeats a call until its result is right.</summary>
    public T Until<T>(Func<Task<T>> call, Predicate<T> isRight, Func<T, string>? describe = null)
    {
        for (var end = World.Now + Long; ; World.RunFor(TimeSpan.FromMilliseconds(200)))
        {
            var result = Await(call());
            if (isRight(result))
                return result;
            Assert.True(World.Now < end, $"Seed {World.Seed}: the result is still {describe?.Invoke(result) ?? result?.ToString()}.");
        }
    }

    /// <summary>Returns the message with which a call is rejected.</summary>
    public string Rejection(Task call)
    {
        World.RunUntil(() => call.IsCompleted, Long);
        return Assert.IsType<SmrRejectedException>(call.Exception?.InnerException).Message;
    }

    private Config ConfigOf(string node) => ConfigurationFactory.ParseString($$"""
        akka.smr {
          node-name = {{node}}
          random-seed = "{{World.Seed}}"
          group.members = {{ListOf(East.Contains(node) ? East : West)}}
          site {
            name = {{(East.Contains(node) ? "east" : "west")}}
            initial-primary = east
            nodes { east = {{ListOf(East)}}, west = {{ListOf(West)}} }
          }
        }
        """).WithFallback(SimulatedGroup.NodeSettings);

    private sealed class SilentWorker(string node, List<(string, EffectCall)> calls) : UntypedActor
    {
        protected override void OnReceive(object message) => calls.Add((node, (EffectCall)message));
    }
}
