using Akka.Actor;
using Akka.Remote;
using Akka.Smr.Clients;
using Akka.Smr.Protocol.Messages;
using Akka.TestKit;
using Xunit;

namespace Akka.Smr.Tests.Clients;

/// <summary>Tests how the long-poll client selects a replica.</summary>
public sealed class LongPollClientTests : ActorSystemTest
{
    private static readonly GroupSettings Settings =
        new() { Name = "g", RequestTimeout = TimeSpan.FromMinutes(1), RetryInterval = TimeSpan.FromMilliseconds(50) };

    private readonly TestProbe _first;
    private readonly TestProbe _second;

    public LongPollClientTests()
        : base(PausableScheduler.Selection) => (_first, _second) = (CreateTestProbe(), CreateTestProbe());

    [Fact]
    [Hazard(60)]
    public void Unresponsive_replica_such_as_an_older_version_is_skipped()
    {
        var caller = Read(Open(), after: 4);
        Assert.Equal(4, _first.ExpectMsg<ReadEvents>().After);
        Serve(_second, first: 5);
        Assert.Equal(5, caller.ExpectMsg<EventsPage>().First);
    }

    [Fact]
    public void Local_replica_that_starts_during_a_poll_is_asked()
    {
        var missing = ((ExtendedActorSystem)Sys).Provider.ResolveActorRef($"akka://{Sys.Name}/user/late");
        var caller = CreateTestProbe();
        Open().Tell(new EventsRequest(0, new ProbeCompletion(caller.Ref)) { Replicas = [("akka://s@first:1", missing)] });

        Sys.ActorOf(Akka.TestKit.TestActors.ForwardActor.Props(_first.Ref), "late");

        Serve(_first, first: 1);
        caller.ExpectMsg<EventsPage>();
    }

    [Fact]
    public void Last_serving_replica_is_tried_first_unless_there_is_a_local_replica()
    {
        Clock.Pause();
        var reader = Open();
        var caller = Read(reader, 0, isOwn: false);
        Refuse(_first);
        Serve(_second, 1);
        caller.ExpectMsg<EventsPage>();
        Read(reader, 1, isOwn: false);
        Serve(_second, 2);

        Read(reader, 1, isOwn: true);
        _first.ExpectMsg<ReadEvents>();
    }

    [Fact]
    public void Read_after_a_timeout_starts_after_the_silent_replica()
    {
        Clock.Pause();
        var reader = Open(Settings with { RetryInterval = TimeSpan.FromMinutes(1) });
        var caller = Read(reader, 0, isOwn: false);
        _first.ExpectMsg<ReadEvents>();
        RunBetweenMessages(reader, () => Clock.Advance(TimeSpan.FromMinutes(3)));
        caller.ExpectMsg<string>();

        caller = Read(reader, 0, isOwn: false);

        Serve(_second, first: 1);
        caller.ExpectMsg<EventsPage>();
    }

    [Fact]
    public void Lost_connection_switches_to_another_replica_immediately()
    {
        var reader = Open(Settings with { RetryInterval = TimeSpan.FromSeconds(20) });
        Read(reader, 0);
        _first.ExpectMsg<ReadEvents>();
        reader.Tell(new DisassociatedEvent(Address.Parse("akka://s@first:1"), Address.Parse("akka://s@first:1"), inbound: false));
        _second.ExpectMsg<ReadEvents>(TimeSpan.FromSeconds(15));
    }

    [Fact]
    public void Read_is_retried_and_finally_fails_if_no_replica_can_serve_it()
    {
        Clock.Pause();
        var reader = Open(Settings with { RequestTimeout = TimeSpan.FromSeconds(1) });
        var caller = Read(reader, 0);
        Refuse(_first);
        Refuse(_second);
        RunBetweenMessages(reader, () => Clock.Advance(Settings.RetryInterval));
        _first.ExpectMsg<ReadEvents>();
        Clock.Resume();
        Assert.Contains("can serve its events", caller.ExpectMsg<string>(), StringComparison.Ordinal);
    }

    private static void Refuse(TestProbe replica) =>
        replica.Reply(new EventsPage(replica.ExpectMsg<ReadEvents>().Id, EventsAnswer.NotHere, 0, default));

    private static void Serve(TestProbe replica, long first) =>
        replica.Reply(new EventsPage(replica.ExpectMsg<ReadEvents>().Id, EventsAnswer.Events, first, default));

    private IActorRef Open(GroupSettings? settings = null) => Sys.ActorOf(LongPollClient.Props(settings ?? Settings));

    private TestProbe Read(IActorRef reader, long after, bool isOwn = true)
    {
        var caller = CreateTestProbe();
        reader.Tell(new EventsRequest(after, new ProbeCompletion(caller.Ref))
        {
            Replicas = [("akka://s@first:1", isOwn ? _first.Ref : new RemoteReplicaRef(_first.Ref)), ("akka://s@second:1", _second.Ref)],
        });
        return caller;
    }

    private sealed class ProbeCompletion(IActorRef probe) : RequestCompletion
    {
        public override void Answer(in SmrResult<object?> result) => probe.Tell(result.Value ?? result.Detail!);
    }

    /// <summary>A ref to a replica on another node.</summary>
    private sealed class RemoteReplicaRef(IActorRef replica) : MinimalActorRef
    {
        public override ActorPath Path => replica.Path;

        public override IActorRefProvider Provider => throw new NotSupportedException();

        public override bool IsLocal => false;

        protected override void TellInternal(object message, IActorRef sender) => replica.Tell(message, sender);
    }
}
