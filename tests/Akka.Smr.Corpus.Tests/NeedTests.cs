using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Smr.Aggregates;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Corpus.Tests;

/// <summary>Everyday needs of event-sourced applications. They share one cluster, and each has aggregates of its own.</summary>
public sealed class NeedTests
{
    private const string Region = "notes";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);
    private static readonly string[] Nodes = ["n1", "n2", "n3"];

    [Fact]
    public void Everyday_needs_are_met() => SimulatedWorld.Run(1, world =>
    {
        var regions = Array.ConvertAll(Nodes, name => Smr.Get(world.AddNode(name, CorpusCluster.ConfigurationOf(name, [(Region, false)]))
            .Start()).StartAggregates(Region, Props.Create<Notes>(), effects: Props.Create<Relayer>()));
        var smr = Smr.Get(world["n1"].System);
        world.RunFor(TimeSpan.FromSeconds(30));

        // An event handler throws. Its command fails, and the next one works.
        Assert.IsType<SmrCommandFailedException>(Assert.IsType<Status.Failure>(Ask("overflow", new Added<int>(int.MaxValue))).Cause);
        Assert.Equal(2, Ask("overflow", new Added<int>(1)));

        // An event handler stores the event's time, which is the same on every replica.
        world.RunFor(TimeSpan.FromSeconds(2));
        var copies = regions.Select(region => Ask("overflow", new SmrQuery(new Describe(), ReadConsistency.Local), region)).Distinct();
        Assert.True(Assert.IsType<Note>(Assert.Single(copies)).Changed > SimulatedWorld.Epoch);

        // Of two edits with the same expected version, one is done.
        Ask("edited", new Added<int>(1));
        var version = world.RunUntil(smr.ReadVersion(Region, "edited"), Patience).Value;
        var edit = smr.Transaction().Expect(Region, "edited", version).Execute(Region, "edited", new Added<int>(1));
        var edits = new[] { edit.Commit(), edit.Commit() }.Select(commit => world.RunUntil(commit, Patience)).ToList();
        Assert.Single(edits, static result => result.IsDone);
        Assert.Single(edits, static result => result.IsConflict);

        // Of three users who claim a name, one gets it.
        var claims = Array.ConvertAll(
            Nodes, user => smr.Transaction().Execute(Region, "name", new Claim()).Execute(Region, user, new Added<int>(1)).Commit());
        Assert.Single(claims, claim => world.RunUntil(claim, Patience).IsDone);
        Assert.Equal(2, Nodes.Sum(SumOf));

        // An effect commands another aggregate under the effect's key.
        Ask("saga", new Relay(5));
        world.RunFor(TimeSpan.FromSeconds(5));
        Assert.Equal((100, 10), (SumOf("saga"), SumOf("relayed")));

        int SumOf(string id) => Assert.IsType<Note>(Ask(id, new Describe())).Sum;

        object Ask(string id, object message, IActorRef? region = null)
        {
            var answer = (region ?? regions[0]).Ask<object>(new ShardingEnvelope(id, message));
            world.RunUntil(() => answer.IsCompleted, Patience);
            return answer.Exception?.InnerException is { } failure ? new Status.Failure(failure) : world.RunUntil(answer, Patience);
        }
    });

    public sealed record Note(int Sum, DateTimeOffset Changed);

    public sealed record Claim;

    public sealed record Relay(int Amount);

    public sealed record Relayed;

    private sealed class Notes : Aggregate<Note>
    {
        public Notes()
            : base(new Note(0, default))
        {
            Command<Added<int>>((_, added) => Persist(added, added).Reply(static note => note.Sum));
            Command<Claim>((note, _) => note.Sum > 0 ? Refuse("taken") : Persist(new Added<int>(1)).Reply(1));
            Command<Relay>((_, relay) =>
            {
                Effects.Run(relay);
                return Reply("started");
            });
            Command<Relayed>((_, _) => Persist(new Added<int>(100)));
            Command<EffectGivenUp>((_, _) => Reply(null));
            Event<Added<int>>((note, added) => new Note(checked(note.Sum + added.Value), Apply.UtcNow));
            Query<Describe>(static note => note);
        }
    }

    private sealed class Relayer : ReceiveActor
    {
        public Relayer()
        {
            IActorRef executor = ActorRefs.Nobody;
            Receive<EffectCall>(call =>
            {
                executor = Sender;
                var command = new SmrKeyedCommand(new Added<int>(((Relay)call.Message).Amount), call.Key);
                Context.ActorSelection($"/system/smr-region-{Region}").Tell(new ShardingEnvelope("relayed", command));
            });
            Receive<int>(_ => executor.Tell(new Relayed()));
        }
    }
}
