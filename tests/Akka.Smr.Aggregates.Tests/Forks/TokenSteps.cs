using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Query;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Persistence;
using Akka.Streams;
using Akka.Streams.Dsl;
using Xunit;
using CoordinationService = Akka.Smr.Coordination.Coordination;

namespace Akka.Smr.Aggregates.Tests.Forks;

/// <summary>The calls with which an application gets tokens and presents them.</summary>
internal static class TokenSteps
{
    public static SmrResult<int> AddNumber(this ForkWorld world, int number) =>
        world.Done(() => world.Client.Execute<int>(new Add(number)));

    public static SmrResult<int> AddWithKey(this ForkWorld world, int number, string key) =>
        world.Await(world.Client.ExecuteWithKey<int>(new Add(number), key));

    public static SmrResult<int> AddInSession(this ForkWorld world, int number, string session, long sequence) =>
        world.Await(world.Client.Execute<int>(new Add(number), session, sequence));

    public static SmrResult<int> SumAtLeast(this ForkWorld world, long index) =>
        world.Await(world.Client.Query<int>(new GetHistory(), ReadBound.AtLeast(index)));

    /// <summary>Returns the events after a position, across the gaps of forks.</summary>
    public static List<(long Position, int Number)> EventsAfter(this ForkWorld world, long position)
    {
        var all = new List<(long, int)>();
        while (world.Await(world.Client.ReadEvents(position)) is [.., var last] events)
        {
            all.AddRange(events.Select(static published => (published.Sequence, ((Add)published.Event!).Number)));
            position = last.Sequence;
        }

        return all;
    }

    /// <summary>Adds a number to an aggregate, and returns its new version.</summary>
    public static AggregateVersion Change(this ForkWorld world, string id, int number)
    {
        world.Send(id, new Add(number));
        return world.Done(() => world.Smr.ReadVersion(ForkWorld.Orders, id)).Value;
    }

    /// <summary>Returns true if a transaction that expects the version commits, and false for a conflict.</summary>
    public static bool Matches(this ForkWorld world, string id, AggregateVersion version)
    {
        var transaction = world.Smr.Transaction().Expect(ForkWorld.Orders, id, version).Execute(ForkWorld.Orders, "other", new Add(0));
        var result = world.Await(transaction.Commit());
        Assert.True(result.IsDone || result.IsConflict, result.Detail);
        return result.IsDone;
    }

    /// <summary>Returns the idempotency keys of all attempts of an effect, once there are this many.</summary>
    public static List<string> KeysOf(this ForkWorld world, string name, int attempts = 1)
    {
        var calls = world.Calls.Where(call => call.Message is Fetch fetch && fetch.For == name);
        world.Until(() => calls.Count() >= attempts);
        return [.. calls.Select(static call => call.Key)];
    }

    public static long Acquire(this ForkWorld world, string name) =>
        world.Await(CoordinationService.Get(world.System).Lock(name).Acquire()).Token;

    public static long Commit(this ForkWorld world, string session)
    {
        var transaction = world.Smr.Transaction(session, 1).Execute(ForkWorld.Orders, "a", new Add(1));
        var result = world.Await(transaction.Execute(ForkWorld.Orders, "b", new Add(1)).Commit());
        Assert.True(result.IsDone, result.Detail);
        return result.Stamp;
    }

    /// <summary>Has a new persistent actor write its id to the journal, and returns the event's offset.</summary>
    public static long Persist(this ForkWorld world, string id)
    {
        var written = new List<string>();
        world.System.ActorOf(Props.Create(() => new Author(id, written))).Tell(id, ActorRefs.NoSender);
        world.Until(() => written.Count > 0);
        return ((Sequence)world.JournalAfter(0)[^1].Offset).Value;
    }

    public static List<EventEnvelope> JournalAfter(this ForkWorld world, long offset)
    {
        var queries = world.System.ReadJournalFor<SmrReadJournal>(SmrReadJournal.Identifier);
        var (events, completion, materializer) = (new List<EventEnvelope>(), new TaskCompletionSource(), world.System.Materializer());

        // A stream cannot start before the materializer's supervisor has, and waiting for it would block the simulation.
        world.World.RunFor(TimeSpan.FromMilliseconds(1));
        queries.CurrentAllEvents(Offset.Sequence(offset)).Select(read =>
        {
            events.Add(read);
            return read;
        }).RunWith(Sink.OnComplete<EventEnvelope>(completion.SetResult, completion.SetException), materializer);
        world.Await(completion.Task);
        return events;
    }

    private sealed class Author : UntypedPersistentActor
    {
        private readonly List<string> _written;

        public Author(string id, List<string> written) =>
            (PersistenceId, _written, JournalPluginId) = (id, written, "akka.persistence.journal.smr");

        public override string PersistenceId { get; }

        protected override void OnRecover(object message)
        {
        }

        protected override void OnCommand(object message) => Persist((string)message, _written.Add);
    }
}
