using Akka.Actor;
using Akka.Persistence.Query;
using Akka.Smr.Persistence;
using Akka.Smr.Product.Simulation.Oracle;
using Akka.Smr.Product.Simulation.Workloads.Lists;
using Akka.Streams.Dsl;

namespace Akka.Smr.Product.Simulation.Workloads.Journals;

/// <summary>
/// Runs persistent actors and a projection on the replicated journal. Actors throw with requests in flight, and earlier incarnations keep
/// running on other nodes, as in a split brain.
/// </summary>
internal sealed class JournalWorkload : ListWorkload
{
    private readonly List<ListActor.Handle> _actors = [];

    public JournalWorkload(IRun run)
        : base(run, listsPerPart: 5, new Part("journal")) =>
        Projections.Add(new Projection(Clients, "the journal", Events) { Covers = static list => !DeletesEvents(list) });

    private ClientLinks Links => field ??= new ClientLinks(Clients, TimeSpan.FromSeconds(20));

    public override string Settings(Host host) => $$"""
        akka.smr.persistence.page-events = {{PerNode(host, "page", 5, 1000)}}
        akka.smr.groups.journal.tables.overlay-bytes = {{PerNode(host, "overlay", 4096, 1 << 20)}}
        """;

    public override void Start(Host host) => ReplicatedJournal.Get(host.System).Client();

    /// <summary>Lets the actors that have outlived the fork save their states, which may have lost events.</summary>
    public override void Forked(Fork fork)
    {
        base.Forked(fork);
        _actors.FindAll(actor => actor.CreatedAt < fork.StartedAt).ForEach(static actor => Tell(actor, ListActor.Command.SaveSnapshot));
        Run.World.RunFor(TimeSpan.FromMilliseconds(200));
        foreach (var list in Lists)
            Clients.Watch(Read(Server, list));
    }

    protected override async Task Operate(Host host, ListId list)
    {
        _actors.RemoveAll(static actor => actor.IsStopped);

        // The first list is for probes and idle actors, and the last for disturbed writes. A busy list would fence them.
        list = list == Lists[0] || list == Lists[^1] ? Lists[1] : list;
        if (Links.TakeTurn() is { } client)
            Clients.Watch(LoseWriteAfterRestart(client, Lists[^1]));
        var running = _actors.FindAll(actor => actor.List == list);
        var actor = running.Count == 0 || Random.Chance(0.15) ? Spawn(host, list) : Random.Chance(0.1) ? Random.Pick(running) : running[^1];
        switch (Random.Next(10))
        {
            case 0:
                await Read(host, list);
                break;
            case < 3:
                Clients.Watch(Recover(Spawn(host, list, isSlow: true)));
                Persist(actor, count: 2);
                await Clients.DelayUpTo(50);
                Tell(actor, ListActor.Command.SaveSnapshot);
                Persist(actor);
                break;
            case < 6:
                Persist(actor);
                Tell(actor, ListActor.Command.Throw);
                Persist(actor);
                if (Random.Chance(0.5))
                    Tell(actor, ListActor.Command.Defer);
                else
                    Persist(actor);
                break;
            case < 8 when Run.Hosts.FirstOrDefault(one => one is { IsClient: true, IsRunning: true } && one.Site == host.Site) is { } other:
                // This actor stays idle, so no failed write stops it before a fork.
                Persist(Spawn(other, Lists[0]));
                break;
            default:
                Persist(actor, 1 + Random.Next(2));
                break;
        }
    }

    protected override async Task<Answer> SendAppend(Host host, ListId list, Append append)
    {
        var actor = Spawn(host, list);
        var answer = await actor.Send(append);
        Tell(actor, PoisonPill.Instance);

        // A probe through another node has fenced this one.
        return answer.Outcome == SmrOutcome.Failed ? await SendAppend(host, list, append) : answer;
    }

    protected override Task<Answer> SendRead(Host host, ListId list, ReadConsistency consistency) => Recover(Spawn(host, list));

    // Persistent actors have no local reads.
    protected override (string Check, string Detail)? Unsettled(IReadOnlyDictionary<ListId, int[]> final) => null;

    private static bool DeletesEvents(ListId list) => list.Name[^1] % 2 == 1;

    private static void Tell(ListActor.Handle actor, object message) => actor.Actor.Tell(message, ActorRefs.NoSender);

    /// <summary>Makes the first write after a restart time out, while the next one already waits in the plugin.</summary>
    private async Task LoseWriteAfterRestart(Host client, ListId list)
    {
        var actor = Spawn(client, list);
        Persist(actor);
        Tell(actor, ListActor.Command.Throw);
        Persist(actor);
        Persist(actor);
        await actor.Restarted.Task;
        await Links.Block(client, blocksReplies: false, seconds: 3.2, losesFrames: true);
    }

    private async Task<Answer> Recover(ListActor.Handle actor)
    {
        _actors.Remove(actor);
        var answer = await actor.Recovered.Task;
        Tell(actor, PoisonPill.Instance);
        return answer;
    }

    private ListActor.Handle Spawn(Host host, ListId list, bool isSlow = false)
    {
        var actor = new ListActor.Handle(Clients, host, list, DeletesEvents(list), isSlow);
        actor.Actor = host.System.ActorOf(Props.Create<ListActor>(actor));
        _actors.Add(actor);
        return actor;
    }

    private void Persist(ListActor.Handle actor, int count = 1)
    {
        if (actor.IsStopped || Clients.IsStopped)
            return;
        var append = new Append(actor.List.Name, [.. Enumerable.Range(0, count).Select(_ => Clients.NextValue())]);
        Clients.Watch(Clients.Send(actor.Host, new Operation("persist", [new Step(actor.List, append.Values)]), _ => actor.Send(append)));
    }

    private Source<ReadEvent, NotUsed> Events(Host host, object? last, bool acceptsTrimmed)
    {
        var queries = host.System.ReadJournalFor<SmrReadJournal>(SmrReadJournal.Identifier);
        var after = ((EventEnvelope?)last)?.Offset ?? Offset.NoOffset();
        return (Random.Chance(0.5) ? queries.AllEvents(after) : queries.EventsByTag(ListActor.Tag, after)).Select(read =>
            new ReadEvent(ListOf(read.PersistenceId), ((Appended)read.Event).Value, $"{((Sequence)read.Offset).Value}", read));
    }
}
