using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Sites.Core;

namespace Akka.Smr.Explorers.Sites;

/// <summary>
/// Hosts the production nodes of a slice, as the site actor does. A write completes within its step. Each step of a node is computed once.
/// </summary>
internal sealed class SiteHosts
{
    public const string Group = "notes";

    public static readonly DateTimeOffset Noon = new(2030, 1, 1, 12, 0, 0, TimeSpan.Zero);
    public static readonly string[] Names = ["east", "west"];

    private static readonly Guid Id = new("00000000-0000-0000-0000-000000000001");
    private static readonly SiteInput Tick = new SiteInput.Tick();

    private readonly Dictionary<(int Node, int Input, bool HasWaited, bool IsAhead), Transition> _transitions = [];
    private readonly LocalReports _local = new() { Replicas = LocalReports.None.Replicas.Add(Group, new(Group, Group)) };
    private readonly Numbered<SiteNode>[] _fresh;
    private readonly SiteSender[] _senders;

    public SiteHosts(SiteSlice slice)
    {
        Slice = slice;
        MemberAddress[] nodes = [.. Enumerable.Range(0, slice.Count).Select(static node => new MemberAddress($"n{node}", $"{node}"))];
        MemberAddress[][] lists = [nodes[..slice.East], nodes[slice.East..]];
        Settings = [.. Names.Select((name, site) => new SiteSettings
        {
            Name = name,
            OtherName = Names[1 - site],
            InitialPrimary = Names[0],
            Nodes = lists[site],
            OtherNodes = lists[1 - site],
            Lease = new SiteLeaseSettings { Members = slice.HasLease ? [new("third", "third")] : [] },
        })];
        var starting = new SiteView(SiteRole.Starting, SiteRecord.Initial(Names[0]));
        _senders = [.. nodes.Select(static node => new SiteSender(node.Address, node.Address))];
        _fresh = [.. nodes.Select((node, number) => Graph.Number(new SiteNode(
            new NodeSetup(Settings[SiteOf(number)], node.Name, node.Address, FeatureLevels.Newest, "store"), starting, TimeSpan.Zero)))];
    }

    public SiteSlice Slice { get; }

    public SiteSettings[] Settings { get; }

    public ObjectGraph Graph { get; } = new();

    /// <summary>The agreed terms of the lease; null without one.</summary>
    public SiteTerms? Terms { get; set; }

    public IEnumerable<int> Nodes => Enumerable.Range(0, Slice.Count);

    public static int NumberOf(string address) => address[0] - '0';

    public static GroupId GroupOf(long epoch) => new(Id, epoch);

    /// <summary>Takes a cut after a further command.</summary>
    public static SiteCut NewCut(SiteWorld world, int site, long term) =>
        new(term, ++world.Index, Noon.UtcTicks, [new CutPosition(Group, Group, GroupOf(world.Groups[site].Epoch), world.Index, 1)]);

    public int SiteOf(int node) => node < Slice.East ? 0 : 1;

    public IEnumerable<int> NodesOf(int site) => site == 0 ? Enumerable.Range(0, Slice.East) : Enumerable.Range(Slice.East, Slice.West);

    public bool Reaches(SiteWorld world, int from, int to) => !world.IsPartitioned || SiteOf(from) == SiteOf(to);

    public IReadOnlyList<SiteEffect> Step(SiteWorld world, int node, SiteInput input)
    {
        ref var machine = ref world.Machines[node];
        var key = (machine.Node.Id, Graph.Number(input).Id, machine.HasWaited, machine.IsAhead);
        if (!_transitions.TryGetValue(key, out var next))
            _transitions[key] = next = Compute(machine, input);
        (machine.Node, machine.Disk) = (next.Node, next.Disk ?? machine.Disk);
        return next.Effects;
    }

    /// <summary>Starts a node's process, and lets it read its disk.</summary>
    public void Start(SiteWorld world, int node)
    {
        ref var machine = ref world.Machines[node];
        (machine.Node, machine.HasWaited, machine.Lease) = (_fresh[node], false, LeaseHold.None);
        Step(world, node, Tick);
        Step(world, node, new SiteInput.Loaded(machine.Disk?.Value));
    }

    /// <summary>Lets a starting node give up waiting for the other site.</summary>
    public void TimeOut(SiteWorld world, int node)
    {
        world.Machines[node].HasWaited = true;
        Step(world, node, Tick);
    }

    /// <summary>Delivers the hello of one heartbeat to some nodes, and their replies. All other hellos are lost.</summary>
    public void Greet(SiteWorld world, int from, params IEnumerable<int> receivers)
    {
        var sent = Step(world, from, Tick).OfType<SiteEffect.Send>().Where(static send => send.Message is SiteHello).ToList();
        foreach (var to in receivers.Where(to => to != from && Reaches(world, from, to)))
        {
            var hello = (SiteHello)sent.FindLast(send => NumberOf(send.Address) == to)!.Message;
            foreach (var reply in Step(world, to, new SiteInput.Hello(_senders[from], hello)).OfType<SiteEffect.Reply>())
                Step(world, from, new SiteInput.Hello(_senders[to], reply.Hello));
        }
    }

    /// <summary>Delivers a request, and executes its step. Returns the report; null if the node does not answer.</summary>
    public Numbered<SiteReport>? Request(SiteWorld world, int from, int to, SiteRequest request)
    {
        if (Step(world, to, new SiteInput.Request(_senders[from], request)).OfType<SiteEffect.Answer>().FirstOrDefault() is not { } answer)
            return null;
        var report = answer.Report with { LacksLease = !HoldsLease(world, to) };
        var site = SiteOf(to);
        var serves = report.State.Record.RoleOf(Names[site]) is SiteRole.Primary or SiteRole.HandingOver && world.Groups[site].HasMembers;
        var replica = world.Machines[to].HasData
            ? new ReplicaProgress(Group, Group) { Group = GroupOf(world.Groups[site].Epoch), Stored = world.Index }
            : new ReplicaProgress(Group, Group) { IsCopying = true };
        return Graph.Number(request.Step switch
        {
            SiteStep.Update => report with { Replicas = [replica] },
            _ when !serves => report with { Problem = "This site does not lead the group." },
            SiteStep.TakeCut => report with { Taken = NewCut(world, site, report.State.Record.Term) },
            _ => report,
        });
    }

    /// <summary>The rule of <see cref="SiteLease.IsHeld"/>, without its clocks.</summary>
    public bool HoldsLease(SiteWorld world, int node) => !Slice.HasLease || (world.Machines[node].View is { Role: not SiteRole.Halted } view
        && (world.Machines[node].Lease != LeaseHold.None || view.Record.ServesWithoutLease(Names[SiteOf(node)])));

    private Transition Compute(SiteMachine machine, SiteInput input)
    {
        var facts = new NodeFacts(machine.HasWaited ? Settings[0].Timeout : TimeSpan.Zero, Noon.AddHours(machine.IsAhead ? 1 : 0))
        {
            Local = _local,
            ThirdSiteTerms = Terms,
        };
        var node = Graph.Copy(machine.Node.Value);
        var (effects, disk) = (new List<SiteEffect>(node.Step(input, facts)), default(SiteState));
        for (var i = 0; i < effects.Count; i++)
        {
            if (effects[i] is not SiteEffect.Store store)
                continue;
            disk = store.State;
            effects.AddRange(node.Step(new SiteInput.Stored(), facts));
        }

        return new Transition(Graph.Number(node), disk is null ? null : Graph.Number(disk), effects);
    }

    private sealed record Transition(Numbered<SiteNode> Node, Numbered<SiteState>? Disk, IReadOnlyList<SiteEffect> Effects);
}
