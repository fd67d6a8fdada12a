using Akka.Actor;
using Akka.Smr.Clients;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Values.Names;
using Akka.Smr.Values.Payloads;
using Xunit;

namespace Akka.Smr.TestKit.Tests.Clusters;

/// <summary>One proxy sends a burst to a leader whose handlers take virtual time.</summary>
public sealed class BurstTests
{
    private const int Commands = 20_000;
    private const string Address = "akka.tcp://sim@leader:1";

    [Theory]
    [InlineData(0.4)]
    [InlineData(5)]
    public void Burst_delays_other_nodes_by_less_than_a_second_and_its_excess_is_rejected(double handlerMilliseconds)
    {
        var (burst, leader) = Run(new Leader(handlerMilliseconds, distanceMilliseconds: 2));

        Assert.InRange(leader.LongestWait.TotalSeconds, 0, 0.9);
        Assert.All(burst.Where(result => !result.IsDone), result => Assert.Equal(SmrRejection.Overloaded, result.Rejection));
        Assert.InRange(burst.Count(result => result.IsDone) * handlerMilliseconds, 3500, 4600);
    }

    [Fact]
    public void Backlog_does_not_enter_the_log_while_the_leader_answers_nothing()
    {
        var (_, leader) = Run(new Leader(handlerMilliseconds: 100, distanceMilliseconds: 2));

        Assert.InRange(leader.Received, 128, 300);
    }

    [Fact]
    public void Distant_leader_with_fast_handlers_gets_full_windows()
    {
        var (burst, _) = Run(new Leader(handlerMilliseconds: 0.001, distanceMilliseconds: 300));

        Assert.InRange(burst.Count(result => result.IsDone), 10 * 1024, Commands);
    }

    [Fact]
    public void Replies_overtake_a_burst_in_the_mailbox() => SimulatedWorld.Run(1, world =>
    {
        var system = world.AddNode("n1").Start();
        var mailbox = new TracedMailbox(system.Settings, Configuration.Config.Empty).Create(ActorRefs.Nobody, system);
        var replies = new ReplyBatch([], Address, null, TimeSpan.Zero);
        foreach (var message in Enumerable.Range(0, 1000).Cast<object>().Append(replies))
            mailbox.Enqueue(ActorRefs.Nobody, new Envelope(message, ActorRefs.Nobody));

        Assert.True(mailbox.TryDequeue(out var first) && mailbox.TryDequeue(out var second) && second.Message is 0);
        Assert.Same(replies, first.Message);
    });

    [Fact]
    public void Reply_that_overtakes_a_burst_stays_after_an_earlier_reply() => SimulatedWorld.Run(1, world =>
    {
        var system = world.AddNode("n1").Start();
        var mailbox = new TracedMailbox(system.Settings, Configuration.Config.Empty).Create(ActorRefs.Nobody, system);
        var (earlier, later) = (new ReplyBatch([], Address, null, TimeSpan.Zero), new ReplyBatch([], Address, null, TimeSpan.Zero));
        foreach (var message in Enumerable.Range(0, 1000).Cast<object>().Prepend(earlier).Append(later))
            mailbox.Enqueue(ActorRefs.Nobody, new Envelope(message, ActorRefs.Nobody));

        Assert.Same(earlier, Next());
        Assert.Same(later, Next());
        Assert.Equal(1000, mailbox.Count);

        object? Next() => mailbox.TryDequeue(out var next) ? next.Message : null;
    });

    private static (List<SmrResult<object?>> Burst, Leader Leader) Run(Leader leader)
    {
        var burst = new List<SmrResult<object?>>();
        SimulatedWorld.Run(1, world =>
        {
            var system = world.AddNode("n1").Start();
            _ = Smr.Get(system);
            var replica = system.ActorOf(Props.Create(() => new Replica(leader)));
            var settings = new GroupSettings { Name = "g", NodeName = "n1", MaxCommandBytes = 1000, Members = [new("leader", Address)] };
            var proxy = system.ActorOf(GroupProxy.Props(settings, localReplica: null, _ => replica, _ => 0));
            Send(1);
            world.RunFor(TimeSpan.FromSeconds(2));
            for (var step = 0; step < 100; step++)
            {
                Send(Commands / 100);
                world.RunFor(TimeSpan.FromMilliseconds(5));
            }

            world.RunUntil(() => burst.Count > Commands, TimeSpan.FromSeconds(10));

            void Send(int count)
            {
                for (var i = 0; i < count; i++)
                    proxy.Tell(new ClientRequest("command", MessageKind.Command, new Caller(burst)), ActorRefs.NoSender);
            }
        });
        return (burst, leader);
    }

    /// <summary>Runs commands in the order of their arrival. A retry costs nothing.</summary>
    private sealed class Leader(double handlerMilliseconds, double distanceMilliseconds)
    {
        private readonly HashSet<long> _seen = [];
        private TimeSpan _busyUntil;

        public int Received => _seen.Count;

        /// <summary>The longest time for which a request of another node would have waited.</summary>
        public TimeSpan LongestWait { get; private set; }

        /// <summary>Returns the time until the batch's replies arrive.</summary>
        public TimeSpan Accept(CommandBatch batch, TimeSpan now)
        {
            var work = batch.Requests.Count(request => request.Kind != EntryKind.OpenSession && _seen.Add(request.Order.Number));
            _busyUntil = (_busyUntil > now ? _busyUntil : now) + TimeSpan.FromMilliseconds(work * handlerMilliseconds);
            LongestWait = _busyUntil - now > LongestWait ? _busyUntil - now : LongestWait;
            return _busyUntil - now + TimeSpan.FromMilliseconds(distanceMilliseconds);
        }
    }

    private sealed class Replica(Leader leader) : UntypedActor
    {
        private static readonly EntryId At = new(new LogIndex(1), new Term(1));

        protected override void OnReceive(object message)
        {
            var scheduler = Context.System.Scheduler;
            if (message is DescribeGroup)
            {
                HandledType[] types = [new(HandledType.NameOf(typeof(string)), IsQuery: false)];
                Sender.Tell(new GroupDescription("g", types, [], null, 0) { PayloadFormat = PayloadFormatVersion.Second }, Self);
            }
            else if (message is CommandBatch batch)
            {
                Reply[] replies = [.. batch.Requests.Select(one => new Reply(one.Id, ReplyKind.Done, At, RefusalReason.None, default))];
                scheduler.ScheduleTellOnce(
                    leader.Accept(batch, scheduler.MonotonicClock), Sender, new ReplyBatch(replies, Address, null, TimeSpan.Zero), Self);
            }
        }
    }

    private sealed class Caller(List<SmrResult<object?>> results) : RequestCompletion
    {
        public override void Answer(in SmrResult<object?> result) => results.Add(result);
    }
}
