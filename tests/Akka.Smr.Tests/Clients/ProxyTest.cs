using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Smr.Clients;
using Akka.Smr.Raft.Sessions;
using Akka.TestKit;
using Xunit;

namespace Akka.Smr.Tests.Clients;

/// <summary>Base class for tests of a proxy with fake replicas. A test fails if an error is logged.</summary>
public abstract class ProxyTest : ActorSystemTest
{
    protected static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(100);

    private static readonly Config Settings = ConfigurationFactory.ParseString(
        """
        akka.actor {
          serialize-messages = on
          serializers.smr = "Akka.Smr.Serialization.SmrSerializer, Akka.Smr"
          serialization-bindings { "Akka.Smr.Protocol.ISmrMessage, Akka.Smr" = smr }
        }
        akka.actor.provider = remote
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
        akka.log-dead-letters = off
        """);

    private readonly Dictionary<string, FakeReplica> _replicas = [];
    private readonly TestProbe _errors;
    private IActorRef _lastProxy = ActorRefs.Nobody;

    protected ProxyTest()
        : base(Settings.WithFallback(PausableScheduler.Selection))
    {
        _errors = CreateTestProbe();
        Sys.EventStream.Subscribe(_errors.Ref, typeof(Error));
    }

    protected override void AfterAll()
    {
        var error = _errors.HasMessages ? _errors.ReceiveOne(TimeSpan.Zero) : null;
        base.AfterAll();
        Assert.Null(error);
    }

    /// <summary>The default settings. Timeouts that tests wait for are short, and timeouts that tests must not reach are long.</summary>
    internal static GroupSettings Group { get; } = new()
    {
        Name = "g",
        NodeName = "here",
        MaxCommandBytes = 100_000,
        RequestTimeout = TimeSpan.FromSeconds(30),
        RetryInterval = TimeSpan.FromSeconds(10),
        Sessions = new SessionOptions { WindowCommands = 64 },
    };

    /// <summary><see cref="Group"/> with short timeouts. A test pauses the clock for the steps that must precede them.</summary>
    internal static GroupSettings ShortTimeouts { get; } = Group with
    {
        RequestTimeout = TimeSpan.FromSeconds(1.5),
        RetryInterval = TimeSpan.FromMilliseconds(100),
    };

    /// <summary>
    /// <see cref="Group"/> for tests of refusals: backoff delays are short, and the retry timeout is long enough for a slow machine.
    /// </summary>
    internal static GroupSettings ShortBackoff { get; } = Group with { RetryInterval = TimeSpan.FromSeconds(3) };

    internal FakeReplica Replica(string name)
    {
        var replica = new FakeReplica(CreateTestProbe(), $"akka.tcp://test@{name}:1", Sys);
        _replicas.Add(replica.Address, replica);
        return replica;
    }

    /// <summary>Starts a proxy that has these replicas in its static member list and can resolve the addresses of all others.</summary>
    internal IActorRef Proxy(GroupSettings settings, params FakeReplica[] members) => ProxyWithLocalReplica(null, settings, members);

    /// <summary>Starts a proxy on a node that has a replica.</summary>
    internal IActorRef ProxyWithLocalReplica(FakeReplica? local, GroupSettings settings, params FakeReplica[] members)
    {
        var listed = settings with { Members = [.. members.Select(m => new MemberAddress(m.Address, m.Address))] };
        _lastProxy = Sys.ActorOf(
            GroupProxy.Props(listed, local?.Ref, address => _replicas.GetValueOrDefault(address)?.Ref, bound => bound / 2));
        return _lastProxy;
    }

    /// <summary>Advances the paused clock once the proxy has processed its messages.</summary>
    internal void AdvanceClock(TimeSpan time) => RunBetweenMessages(_lastProxy, () => Clock.Advance(time));

    /// <summary>Resumes the paused clock once the proxy has processed its messages.</summary>
    internal void ResumeClock() => RunBetweenMessages(_lastProxy, Clock.Resume);

    internal SmrClient Client(IActorRef proxy) => new("g", proxy, Sys);

    /// <summary>Waits for a task with a timeout, so that a failing test does not hang.</summary>
    internal static T Within<T>(Task<T> task)
    {
        Assert.True(task.Wait(FakeReplica.WaitTimeout), "No answer came.");
        return task.Result;
    }
}
