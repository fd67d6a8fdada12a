using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Persistence;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Xunit;
using CoordinationService = Akka.Smr.Coordination.Coordination;

namespace Akka.Smr.Aggregates.Tests.Forks;

/// <summary>The ways in which a group is replaced by one of the same name that lacks its last commands.</summary>
public enum Replacement
{
    Restore,
    Recovery,
    Promotion,
    Bootstrap,
}

/// <summary>
/// One simulated group or region, and the operator's steps that replace it. The members are n1 to n3 for a recovery, e1 with the standby w1
/// for a promotion, and otherwise the single node that every restore uses.
/// </summary>
internal sealed class ForkWorld
{
    public const string Counter = "counter";
    public const string Orders = "orders";
    public const string Store = "coordination";
    public const string Journal = "journal";
    public const string Solo = "solo";

    private static readonly TimeSpan Long = TimeSpan.FromMinutes(2);
    private static readonly string[] Three = ["n1", "n2", "n3"];

    private readonly string _name;
    private readonly string _folder;
    private readonly string _more;
    private string _backup = "";

    private ForkWorld(SimulatedWorld world, string name, Replacement kind, string folder, string more)
    {
        (World, _name, Kind, _folder, _more) = (world, name, kind, folder, more);
        AddNode(Solo, [Solo]);
        string[] nodes = kind == Replacement.Recovery ? Three : kind == Replacement.Promotion ? ["e1", "w1"] : [Solo];
        foreach (var node in nodes.Except([Solo]))
            AddNode(node, kind == Replacement.Recovery ? Three : [node], kind == Replacement.Promotion ? SiteOf(node) : "");
        Array.ForEach(nodes, Start);
        Node = nodes[0];
        Settle();
    }

    public SimulatedWorld World { get; }

    public Replacement Kind { get; }

    /// <summary>The member through which the calls go.</summary>
    public string Node { get; private set; }

    public ActorSystem System => World[Node].System;

    public Smr Smr => Smr.Get(System);

    public SmrClient Client => Smr.Client(_name);

    public RegionClient Region => Smr.Region(_name);

    /// <summary>The attempts to execute an effect. None is answered.</summary>
    public List<EffectCall> Calls { get; } = [];

    private string Section => _name == Orders ? $"akka.smr.regions.{_name}" : $"akka.smr.groups.{_name}";

    /// <summary>Runs a script on the group or region with one of the names above.</summary>
    public static void Run(string name, Replacement kind, Action<ForkWorld> script, string more = "")
    {
        var folder = Directory.CreateTempSubdirectory("akka-smr-forks-");
        try
        {
            SimulatedWorld.Run(1, world => script(new ForkWorld(world, name, kind, folder.FullName, more)));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    public T Await<T>(Task<T> task) => World.RunUntil(task, Long);

    public void Await(Task task) => World.RunUntil(task, Long);

    public void Until(Func<bool> condition) => World.RunUntil(condition, Long);

    /// <summary>Repeats a call until it is done.</summary>
    public SmrResult<T> Done<T>(Func<Task<SmrResult<T>>> call)
    {
        for (var end = World.Now + Long; ; World.RunFor(TimeSpan.FromMilliseconds(500)))
        {
            var result = Await(call());
            if (result.IsDone)
                return result;
            Assert.True(World.Now < end, result.Detail);
        }
    }

    /// <summary>Sends a single command to an aggregate, and expects it to succeed.</summary>
    public void Send(string id, object command)
    {
        var replies = new List<object>();
        Smr.StartAggregatesProxy(_name).Tell(new ShardingEnvelope(id, command), System.ActorOf(Props.Create(() => new Recorder(replies))));
        Until(() => replies.Count > 0);
        Assert.False(replies[0] is Status.Failure, $"{replies[0]}");
    }

    /// <summary>Starts a split or a merge, and returns the plan after its handover.</summary>
    public RegionPlan Reshape(Func<RegionClient, Task<SmrResult<RegionPlan>>> change)
    {
        for (var before = Done(() => change(Region)).Value!.Slices; ; Settle())
        {
            var plan = Done(() => Region.Plan()).Value!;
            if (!plan.IsMoving && !plan.Slices.SequenceEqual(before))
                return plan;
            Assert.True(World.Now < TimeSpan.FromMinutes(10), "The handover has not ended.");
        }
    }

    /// <summary>Starts a node without a replica, which outlives the members of a restored or bootstrapped group.</summary>
    public ActorSystem StartGuest(string name)
    {
        AddNode(name, [Solo]);
        return World[name].Start();
    }

    /// <summary>Ends the shared prefix: <see cref="Replace"/> loses all later commands. A bootstrap loses the earlier ones too.</summary>
    public void EndPrefix()
    {
        Settle();
        if (Kind == Replacement.Restore)
            _backup = Backup();
        else if (Kind == Replacement.Recovery)
            World["n3"].Crash();
        else if (Kind == Replacement.Promotion)
            World.Network.Between("e1", "w1").Partition();
        Settle();
    }

    public void Replace()
    {
        if (Kind is Replacement.Restore or Replacement.Bootstrap)
        {
            Restore(_backup);
            return;
        }

        Array.ForEach(Kind == Replacement.Recovery ? Three[..2] : ["e1"], node => World[node].Crash());
        if (Kind == Replacement.Recovery)
        {
            Start(Node = "n3");
            Settle();
            Recover();
        }
        else
        {
            Node = "w1";
            Await(Smr.Site.Promote(new PromotionOptions { OtherSiteIsStopped = true }));
            Await(Smr.Site.Resume());
        }

        Settle();
    }

    public string Backup()
    {
        var file = Path.Combine(_folder, $"{World.Now.Ticks}.backup").Replace('\\', '/');
        Await(_name == Orders ? Region.Backup(file) : Client.Backup(file, new BackupOptions()));
        return file;
    }

    /// <summary>Stops the member, and starts a single one with empty storage from a backup or, if the name is empty, without one.</summary>
    public void Restore(string backup, bool resumes = true)
    {
        World[Node].Crash();
        Node = Solo;
        World[Solo].Disk.Wipe();
        World[Solo].Reconfigure(ConfigurationFactory.ParseString($"{Section}.restore-from = \"{backup}\""));
        Start(Solo);
        Settle();
        if (resumes && backup.Length > 0)
            Resume();
    }

    /// <summary>Restarts the member, and does not wait for its state.</summary>
    public void Restart()
    {
        World[Node].Crash();
        Start(Node);
    }

    public void Settle() => World.RunFor(TimeSpan.FromSeconds(6));

    private static string ListOf(string[] nodes) =>
        $"[{string.Join(", ", nodes.Select(static node => $"\"{node}=akka.tcp://sim@{node}:2552\""))}]";

    private static string SiteOf(string node) => $$"""
        akka.smr.site {
          name = {{(node == "e1" ? "east" : "west")}}
          initial-primary = east
          nodes { east = {{ListOf(["e1"])}}, west = {{ListOf(["w1"])}} }
        }
        """;

    private void Recover()
    {
        var options = new RecoveryOptions { MissingMembersAreStopped = true };
        if (_name == Orders)
            Await(Region.Recover(Await(Region.InspectSurvivors()), options));
        else
            Await(Client.Recover(Await(Client.InspectSurvivors()), options));
        Resume();
    }

    private void Resume() => Done(() => _name == Orders ? Region.ResumeAfterRestore() : Client.ResumeAfterRestore());

    private void AddNode(string node, string[] members, string first = "")
    {
        var own = _name == Orders
            ? $"shards = 1, replicas = {members.Length}, beacon-interval = 1 s, away-after = 4 s, replace-after = 1 h"
            : "journal-plugin-id = \"akka.persistence.journal.simulated\"\n"
                + "snapshot-plugin-id = \"akka.persistence.snapshot-store.simulated\"";
        World.AddNode(node, ConfigurationFactory.ParseString(first).WithFallback(ConfigurationFactory.ParseString($$"""
            akka.smr.node-name = {{node}}
            akka.smr.random-seed = "{{World.Seed}}"
            {{Section}} {
              members = {{ListOf(members)}}
              {{own}}
              {{_more}}
            }
            """)).WithFallback(SimulatedGroup.NodeSettings));
    }

    private void Start(string node)
    {
        var (system, calls) = (World[node].Start(), Calls);
        var effects = Props.Create(() => new SilentWorker(calls));
        if (_name == Orders)
            Smr.Get(system).StartAggregates(_name, Props.Create<Ledger>(), effects: effects);
        else if (_name == Store)
            CoordinationService.Get(system);
        else if (_name == Journal)
            ReplicatedJournal.Get(system);
        else
            Smr.Get(system).Start(_name, Props.Create<Summer>(), effects);
    }

    /// <summary>Adds and publishes numbers, and replies with their sum.</summary>
    private sealed class Summer : StateMachineActor<int>
    {
        public Summer()
            : base(0)
        {
            Command<Add>((sum, add) =>
            {
                Publish(add);
                return (sum + add.Number, sum + add.Number);
            });
            Command<Fetch>((sum, fetch) =>
            {
                Effects.Run(fetch);
                return (sum, sum);
            });
            Command<EffectGivenUp>(static (sum, _) => (sum, null));
            Query<GetHistory>(static (sum, _) => sum);
            Snapshot<Add>(static sum => [new Add(sum)], 0, static (_, saved) => saved.Number);
        }
    }

    private sealed class SilentWorker(List<EffectCall> calls) : UntypedActor
    {
        protected override void OnReceive(object message) => calls.Add((EffectCall)message);
    }

    private sealed class Recorder(List<object> replies) : UntypedActor
    {
        protected override void OnReceive(object message) => replies.Add(message);
    }
}
