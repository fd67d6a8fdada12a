using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Serialization;
using Akka.Smr.Aggregates.Shards;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.Aggregates.Tests;

/// <summary>Runs a shard as a replicated group on one node.</summary>
public sealed class GroupTests : IAsyncLifetime
{
    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(60);

    private readonly ActorSystem _system = ActorSystem.Create("shard", ConfigurationFactory.ParseString("""
        akka {
          loglevel = ERROR
          persistence.journal.plugin = "akka.persistence.journal.inmem"
          persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.inmem"
          smr.group { allow-volatile-journal = on, request-timeout = 20 s, raft.snapshot-after-entries = 20, effects.retry-interval = 10 ms }
        }
        """).WithFallback(SmrDefaults.Config));

    private readonly IActorRef _shard;

    public GroupTests()
    {
        // The plugin may have been initialized before the aggregate serializer is bound.
        Smr.Get(_system);
        AggregateSerializer.Bind(_system);
        _shard = Smr.Get(_system).Start(
            "shard",
            ShardMachine.Props(Props.Create<Account>(), new ShardOptions()),
            ShardMachine.Effects(Props.Create(() => new Postman())));
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _system.Terminate();

    [Fact]
    public async Task Commands_events_effects_and_timers_go_through_the_log()
    {
        Assert.Equal(5, await Run<int>("ann", new Deposit(5)));
        var refused = await Assert.ThrowsAsync<SmrCommandFailedException>(() => Run<int>("ann", new Withdraw(6)));
        Assert.Contains("only 5 left", refused.Message, StringComparison.Ordinal);
        await Run<string>("ann", new Remind("hurry"));
        await Run<string>("bob", new Remind("fail"));
        await Run<int>("bob", new Hold("x", 7, 0));

        // Two events for ann. Five for bob: two for the hold, two for its release and one for the effect reply.
        IReadOnlyList<PublishedEvent> events = [];
        while (events.Count < 7)
            events = [.. events, .. await Smr.Get(_system).Client("shard").ReadEvents(events.Count).WaitAsync(AskTimeout)];
        var happened = events.Select(one => (AggregateEvent)one.Event).ToLookup(one => one.AggregateId);
        Assert.Equal([new Deposited(5), new Held("hurry by Postman", 0)], happened["ann"].Select(one => one.Event));
        Assert.Equal([1L, 2L, 3L, 4L, 5L], happened["bob"].Select(one => one.Sequence));
        Assert.Contains(new Held("fail by Postman", 0), happened["bob"].Select(one => one.Event));
        Assert.Contains(new Released("x"), happened["bob"].Select(one => one.Event));
    }

    [Fact]
    public async Task Unhandled_command_is_rejected_before_it_enters_the_log()
    {
        var rejected = await Assert.ThrowsAsync<SmrRejectedException>(() => Run<int>("ann", "what is this?"));
        Assert.Contains("System.String is not handled here", rejected.Message, StringComparison.Ordinal);
        rejected = await Assert.ThrowsAsync<SmrRejectedException>(() => Run<int>("ann", new GetBalance()));
        Assert.Contains("is a query here", rejected.Message, StringComparison.Ordinal);
    }

    private Task<T> Run<T>(string id, object command) => _shard.Ask<T>(new AggregateCommand(id, command), AskTimeout);

    /// <summary>An effect handler that succeeds on the first attempt, or on the third for the text "fail".</summary>
    private sealed class Postman : ReceiveActor
    {
        public Postman() => Receive<EffectCall>(call =>
        {
            var text = ((Remind)call.Message).Text;
            if (text == "fail" && call.Attempt == 1)
                throw new InvalidOperationException("It rains.");
            Sender.Tell(text == "fail" && call.Attempt == 2
                ? new Status.Failure(new InvalidOperationException("It still rains."))
                : new Reminded($"{text} by {GetType().Name}"));
        });
    }
}
