using Akka.Actor;
using Akka.Smr.Clients;
using Akka.Smr.Raft.Sessions;
using Xunit;

namespace Akka.Smr.Tests.Clients;

/// <summary>Sends many requests through a group with injected faults, and checks that each gets exactly one correct outcome.</summary>
[Trait("Category", "Slow")]
public sealed class UnreliableGroupTests : ProxyTest
{
    [Theory]
    [Hazard(21)]
    [Hazard(22)]
    [Hazard(23)]
    [Hazard(40)]
    [Hazard(42)]
    [InlineData(1)]
    [SoakData(2)]
    [SoakData(3)]
    public void Every_request_is_answered_once_and_none_is_run_twice(int seed)
    {
        const int Requests = 1500;
        string[] addresses = ["akka.tcp://test@a:1", "akka.tcp://test@b:1", "akka.tcp://test@c:1"];
        var group = new UnreliableGroup(seed, addresses);
        var replicas = addresses.Select((_, replicaIndex) => Sys.ActorOf(Props.Create(() => new UnreliableReplica(group, replicaIndex))))
            .ToArray();
        var settings = Group with
        {
            RequestTimeout = TimeSpan.FromSeconds(3),
            RetryInterval = TimeSpan.FromMilliseconds(30),
            MaxBatchRequests = 16,
            Sessions = new SessionOptions { WindowCommands = 64 },
            Members = [.. addresses.Select(a => new MemberAddress(a, a))],
        };
        var step = TimeSpan.FromMilliseconds(10);
        Clock.Pause();
        var proxy = Sys.ActorOf(
            GroupProxy.Props(settings, null, address => replicas[Array.IndexOf(addresses, address)], new Random(seed).Next));
        var callers = Enumerable.Range(0, Requests).Select(_ => new CountingCaller()).ToArray();
        for (var i = 0; i < Requests; i++)
            proxy.Tell(new ClientRequest(new Add(i), MessageKind.Command, callers[i]), ActorRefs.NoSender);

        AdvanceUntil(() => callers.All(c => c.Answers > 0));
        group.FaultsDisabled = true;
        var last = Execute(new Add(Requests));

        // The last fault may have expired the session. The outcome is then unknown if a slow reply has caused a second attempt.
        if (last.Unknown == UnknownReason.SessionExpired)
            last = Execute(new Add(Requests + 1));
        Assert.True(last.IsDone, $"{last}");

        Assert.Equal(group.Run.Distinct().Order(), group.Run);
        var run = group.Run.ToHashSet();
        for (var i = 0; i < Requests; i++)
        {
            Assert.Equal(1, callers[i].Answers);
            var result = callers[i].Result;
            if (result.IsDone)
                Assert.Equal(new Total(2 * i), result.Value);
            Assert.True(result.Outcome == SmrOutcome.Unknown || result.IsDone == run.Contains(i), $"{i} was told {result}");
        }

        // Without a few successful batches, the test proves nothing.
        var done = callers.Count(c => c.Result.IsDone);
        Assert.True(done > Requests / 30, $"{done} were done.");

        SmrResult<Total> Execute(Add command)
        {
            var result = Client(proxy).Execute<Total>(command);
            AdvanceUntil(() => result.IsCompleted);
            return Within(result);
        }

        // The clock moves only after every actor has run, so a busy machine causes no timeouts.
        void AdvanceUntil(Func<bool> isDone) => AwaitCondition(
            () =>
            {
                foreach (var actor in replicas.Append(proxy))
                    Within(actor.Ask<ActorIdentity>(new Identify(0)));
                Clock.Advance(step);
                return isDone();
            },
            Polling.DefaultTimeout,
            step);
    }

    private sealed class CountingCaller : RequestCompletion
    {
        private int _answers;

        public int Answers => Volatile.Read(ref _answers);

        public SmrResult<object?> Result { get; private set; }

        public override void Answer(in SmrResult<object?> result)
        {
            Result = result;
            Interlocked.Increment(ref _answers);
        }
    }
}
